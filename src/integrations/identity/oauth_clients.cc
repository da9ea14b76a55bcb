#include "identity/oauth_clients.h"

#include <algorithm>
#include <thread>

#include "base/base64.h"
#include "base/fields.h"
#include "base/json.h"
#include "http/gate.h"
#include "http/web.h"
#include "identity/settings.h"
#include "security/calling_agent.h"

namespace ez::identity {
namespace {

constexpr std::string_view kRegisteredPrefix = "ezc_";
constexpr std::size_t kMaxClientIdBytes = 2048;
constexpr std::size_t kMaxRedirectUris = 16;
constexpr std::size_t kMaxRedirectUriBytes = 512;
constexpr std::size_t kMaxClientDocumentBytes = 16 * 1024;
constexpr std::chrono::seconds kClientDocumentTimeout{5};

// Browsers handle these themselves; any other scheme opens an application.
constexpr std::string_view kBrowserSchemes[] = {"about",       "blob", "data",       "file",
                                                "filesystem",  "ftp",  "javascript", "vbscript",
                                                "view-source", "ws",   "wss"};

std::string_view uri_authority(std::string_view uri) {
  const std::size_t colon = uri.find(':');
  if (colon == std::string_view::npos || uri.substr(colon, 3) != "://") return {};
  uri.remove_prefix(colon + 3);
  return uri.substr(0, uri.find_first_of("/?"));
}

// Nothing on which a browser and this code could disagree about the host.
bool is_plain_uri(std::string_view uri) {
  return std::ranges::all_of(uri, [](char c) { return c > ' ' && c <= '~' && c != '\\' && c != '#'; }) &&
         uri_authority(uri).find_first_of("@%") == std::string_view::npos;
}

bool is_redirect_uri(std::string_view uri) {
  const std::string_view scheme =
      uri.substr(0, uri.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789+.-"));
  if (scheme.empty() || scheme[0] < 'a' || !uri.substr(scheme.size()).starts_with(":/") || !is_plain_uri(uri))
    return false;
  if (scheme != "http" && scheme != "https") return std::ranges::count(kBrowserSchemes, scheme) == 0;
  return is_protected_url(uri) && !http::host_of(uri_authority(uri)).empty();
}

std::string without_loopback_port(std::string_view uri) {
  constexpr std::string_view kLoopback = "http://";
  if (!uri.starts_with(kLoopback)) return std::string(uri);
  const std::string_view authority = uri_authority(uri);
  return std::string(kLoopback)
      .append(http::host_of(authority))
      .append(uri.substr(kLoopback.size() + authority.size()));
}

Result<OauthClient> read_client_metadata(const Value& metadata) {
  if (!metadata.is_map()) return Error(Code::RequestInvalid, "the client's metadata is not a JSON object");
  Fields fields(metadata, "", false);
  OauthClient client;
  client.name = security::client_label(fields.string("client_name"));
  client.redirect_uris = fields.lines("redirect_uris", kMaxRedirectUris, kMaxRedirectUriBytes);
  if (client.redirect_uris.empty() || !std::ranges::all_of(client.redirect_uris, is_redirect_uri)) {
    fields.fail(
        "redirect_uris",
        "must list https:// URLs, http:// URLs on loopback or URLs of an application, without a fragment");
  }
  EZ_TRY(fields.done());
  return client;
}

Result<Value> fetch_client_document(const std::string& url, const http::AddressGuard& guard) {
  http::Web web("ez", 1);
  web.set_guard(guard);
  http::WebRequest request;
  request.method = "GET";
  request.url = url;
  request.headers = {{"Accept", "application/json"}};
  request.timeout = kClientDocumentTimeout;
  request.idle_timeout = kClientDocumentTimeout;
  request.max_answer_bytes = kMaxClientDocumentBytes;
  Cancellation overdue;
  request.cancel = &overdue;
  const std::jthread timer([&overdue] {  // the request's own timeouts let a slow answer go on
    if (!overdue.wait_for(kClientDocumentTimeout)) overdue.cancel();
  });
  const auto answer = web.guarded().send(request);
  const bool late = overdue.cancelled();
  overdue.cancel();
  if (!answer.ok()) return late ? Error(Code::ServerUnreachable, "it took too long") : answer.error();
  if (answer->status != 200) return Error(Code::RequestInvalid, "status " + std::to_string(answer->status));
  auto document = parse_json(answer->body);
  if (document.ok() && document->string_or("client_id", "") == url) return document;
  return Error(Code::RequestInvalid, "it is not a JSON object with that URL as its client_id");
}

}  // namespace

bool OauthClient::may_return_to(std::string_view uri) const {
  return uri.size() <= kMaxRedirectUriBytes && is_redirect_uri(uri) &&
         std::ranges::any_of(redirect_uris, [&](const std::string& listed) {
           return without_loopback_port(listed) == without_loopback_port(uri);
         });
}

// The id is not signed: anybody may register any metadata, so a signature would prove nothing.
Result<OauthClient> register_client(const Value& metadata) {
  EZ_ASSIGN(OauthClient client, read_client_metadata(metadata));
  const Value kept =
      Value::Map{{"client_name", client.name}, {"redirect_uris", text_list(client.redirect_uris)}};
  client.id = std::string(kRegisteredPrefix) + to_base64url(to_json(kept));
  if (client.id.size() > kMaxClientIdBytes)
    return Error(Code::RequestInvalid, "redirect_uris: together they are too long");
  return client;
}

Result<OauthClient> registered_client(const std::string& id) {
  if (id.starts_with(kRegisteredPrefix)) {
    const auto metadata = parse_json(from_base64url(id.substr(kRegisteredPrefix.size())).value_or(""));
    auto client = register_client(metadata.ok() ? *metadata : Value());
    if (client.ok() && client->id == id) return client;
  }
  return Error(Code::RequestInvalid, "client_id: no such client has registered here",
               "Remove this server from the client, and add it again.");
}

Result<OauthClient> fetch_client(const std::string& url, const http::AddressGuard& guard) {
  const std::string publisher(uri_authority(url));
  if (publisher.empty() || !url.starts_with("https://" + publisher + "/") || !is_plain_uri(url) ||
      url.size() > kMaxClientIdBytes)
    return Error(Code::RequestInvalid, "client_id: must be an https:// URL with a path");
  const auto document = fetch_client_document(url, guard);
  if (!document.ok()) {
    return Error(Code::RequestInvalid,
                 "client_id: cannot use the document " + url + ": " + document.error().message(),
                 "If this server has no internet access, set `signin.client_documents: false` in "
                 "security.yaml. Clients then register instead.");
  }
  EZ_ASSIGN(OauthClient client, read_client_metadata(*document));
  client.id = url;
  client.publisher = publisher;
  return client;
}

}  // namespace ez::identity
