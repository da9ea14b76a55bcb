#include "models/cloud/token_client.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/json.h"
#include "environments/address.h"
#include "environments/host_name.h"
#include "http/url.h"
#include "telemetry/log.h"

namespace ez::models {
namespace {

// In the forms of OAuth, of Google's APIs and of AWS.
std::string reason_of_token_service(const std::string& body) {
  const auto json = parse_json(body);
  if (!json.ok()) return element_text(body, "Code") + " " + element_text(body, "Message");
  if (const Value* error = json->find("error"); error != nullptr && error->is_map())
    return std::string(error->string_or("message", ""));
  return std::string(json->string_or("error_description", json->string_or("error", "")));
}

}  // namespace

http::WebRequest post_form(std::string url, const TokenForm& form) {
  http::WebRequest request;
  request.url = std::move(url);
  request.content_type = "application/x-www-form-urlencoded";
  for (const auto& [name, value] : form) {
    if (value.empty()) continue;
    if (!request.body.empty()) request.body += '&';
    request.body.append(name).append("=").append(http::percent_encode(value));
  }
  return request;
}

Error sign_in_error(const std::string& message, const std::string& hint) {
  return Error(Code::Unauthenticated, message,
               hint.empty() ? "docs/operate/configuration.md describes the accounts at each cloud." : hint);
}

std::string element_text(std::string_view xml, const std::string& name) {
  const std::size_t at = xml.find("<" + name + ">");
  if (at == xml.npos) return {};
  xml.remove_prefix(at + name.size() + 2);
  return std::string(strip(xml.substr(0, xml.find("</" + name + ">"))));
}

bool is_header_word(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, [](char c) { return c > ' ' && c < 0x7f; });
}

TokenClient::TokenClient(const Cancellation& stop) : stop_(stop) {
  web_.set_guard([](std::string_view host, const sockaddr& address) -> Status {
    const std::string_view kind = address.sa_family == AF_UNSPEC ? environments::internal_kind_of_name(host)
                                                                 : environments::internal_kind(address);
    if (kind != "metadata" && kind != "link-local") return {};
    return Error(Code::AddressRefused, std::string(host) + " is a metadata service, which ez does not call");
  });
}

Result<std::string> TokenClient::send(const std::string& what, http::WebRequest request) {
  request.timeout = request.idle_timeout = std::chrono::seconds(30);
  request.max_answer_bytes = 256 * 1024;
  request.cancel = &stop_;
  auto answer = web_.guarded().send(request);
  if (!answer.ok()) return Error(Code::ServerUnreachable, what + ": " + answer.error().message());
  if (answer->status / 100 == 2) return std::move(answer->body);
  const std::string reason = reason_of_token_service(answer->body);
  const std::string said = what + " refused the sign-in with status " + std::to_string(answer->status) +
                           ": " + telemetry::process_logger().redactor().redact(reason, 300);
  const bool passing = answer->status >= 500 || answer->status == 429 || reason.starts_with("Throttling") ||
                       reason.starts_with("IDPCommunicationError");
  return passing ? Error(Code::ServerUnreachable, said) : sign_in_error(said);
}

Result<CloudKey> TokenClient::access_token(const std::string& what, http::WebRequest request) {
  const std::int64_t asked_ms = system_clock().now_ms();
  EZ_ASSIGN(const std::string body, send(what, std::move(request)));
  const auto json = parse_json(body);
  if (!json.ok() || !is_header_word(json->string_or("access_token", "")))
    return sign_in_error(what + " answered without an access token");
  const auto seconds = std::clamp<std::int64_t>(json->int_or("expires_in", 3'600), 1, 86'400);
  CloudKey key{{}, std::string(json->string_or("access_token", "")), asked_ms + seconds * 1'000};
  hide(key);
  return key;
}

Result<std::string> TokenClient::token_file(const std::string& path) {
  if (token_file_.path() != path) token_file_ = Credential::in_file(path, read_credential_text);
  const auto text = token_file_.read();
  if (!text.ok()) return sign_in_error("no identity token: " + text.error().message());
  std::string token(strip(*text));
  hide(token);
  return token;
}

void TokenClient::hide(const CloudKey& key) {
  for (const std::string* secret : {&key.aws.secret, &key.aws.session_token, &key.token}) hide(*secret);
}

}  // namespace ez::models
