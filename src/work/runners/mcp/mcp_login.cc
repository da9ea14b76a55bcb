#include "runners/mcp/mcp_login.h"

#include <algorithm>
#include <condition_variable>
#include <mutex>
#include <optional>

#include "base/base64.h"
#include "base/json.h"
#include "base/random.h"
#include "base/sha256.h"
#include "base/shortened.h"
#include "http/loopback_server.h"

namespace ez::agents {
namespace {

using std::chrono::milliseconds;
using Pairs = std::vector<std::pair<std::string, std::string>>;

constexpr std::size_t kMaxDocument = 256 * 1024;
constexpr std::string_view kPage =
    "<!doctype html><meta charset=utf-8><title>ez</title><p>Signed in. You may close this page.";
constexpr std::string_view kNoPage =
    "<!doctype html><meta charset=utf-8><title>ez</title><p>This did not work; the terminal says why.";

Error refused(std::string message) { return Error(Code::SignInMissing, std::move(message)); }

struct Address {
  std::string origin;  // "https://host:1"
  std::string path;    // "/a/b" without a slash at its end; may be empty
};

Address address_of(const std::string& url) {
  const std::size_t host = url.find("://") + 3;
  const std::size_t end = std::min(url.find_first_of("?#", host), url.size());
  const std::size_t slash = std::min(url.find('/', host), end);
  std::string path = url.substr(slash, end - slash);
  while (!path.empty() && path.back() == '/') path.pop_back();
  return {url.substr(0, slash), std::move(path)};
}

// Tokens and codes travel encrypted, or not beyond this machine.
bool is_safe(const std::string& url) {
  if (url.starts_with("https://")) return true;
  const std::string origin = address_of(url).origin;
  const std::string host = origin.substr(0, origin.find(':', 7));
  return host == "http://127.0.0.1" || host == "http://localhost" || origin.starts_with("http://[::1]");
}

// A JSON document; nullopt when there is none.
std::optional<Value> document(http::Web& web, const std::string& url) {
  if (!is_safe(url)) return std::nullopt;
  http::WebRequest request;
  request.method = "GET";
  request.url = url;
  request.headers = {{"Accept", "application/json"}};
  request.max_answer_bytes = kMaxDocument;
  const auto answer = web.send(request);
  if (!answer.ok() || answer->status != 200) return std::nullopt;
  auto json = parse_json(answer->body);
  return json.ok() && json->is_map() ? std::optional(std::move(*json)) : std::nullopt;
}

// A parameter of a WWW-Authenticate header: name="value" or name=value.
std::string parameter_of(const std::string& header, const std::string& name) {
  for (std::size_t at = header.find(name + "="); at != std::string::npos;
       at = header.find(name + "=", at + 1)) {
    if (at > 0 && header[at - 1] != ' ' && header[at - 1] != ',') continue;
    const std::size_t begin = at + name.size() + 1;
    if (begin < header.size() && header[begin] == '"')
      return header.substr(begin + 1, header.find('"', begin + 1) - begin - 1);
    return header.substr(begin, header.find_first_of(", ", begin) - begin);
  }
  return "";
}

// What a call without a token is answered with.
std::string challenge_of(http::Web& web, const std::string& url) {
  http::WebRequest request;
  request.url = url;
  request.headers = {{"Accept", "application/json, text/event-stream"}};
  request.body = R"({"jsonrpc":"2.0","id":1,"method":"initialize","params":{"protocolVersion":"2025-11-25",)"
                 R"("capabilities":{},"clientInfo":{"name":"ez","version":"1"}}})";
  request.sink = [](std::string_view) { return false; };
  const auto answer = web.send(request);
  if (!answer.ok() || answer->status != 401) return "";
  return std::string(http::find_header(answer->headers, "WWW-Authenticate").value_or(""));
}

std::vector<std::string> texts_of(const Value& map, std::string_view key) {
  std::vector<std::string> out;
  const Value* list = map.find(key);
  if (list == nullptr || !list->is_list()) return out;
  for (const Value& item : list->as_list()) {
    if (item.is_string()) out.push_back(item.as_string());
  }
  return out;
}

struct Found {
  std::string resource;
  std::string scope;
  Value server;  // metadata of the authorization server
};

// `guessed`: nobody named the issuer; any of the same origin is believed.
Result<Value> server_metadata(http::Web& web, const std::string& issuer, bool guessed) {
  const Address at = address_of(issuer);
  std::vector<std::string> places = {at.origin + "/.well-known/oauth-authorization-server" + at.path,
                                     at.origin + "/.well-known/openid-configuration" + at.path};
  if (!at.path.empty()) places.push_back(at.origin + at.path + "/.well-known/openid-configuration");
  for (const std::string& place : places) {
    auto found = document(web, place);
    if (!found) continue;
    // Whoever answers in the name of another one is not believed.
    const std::string speaks_for(found->string_or("issuer", ""));
    const bool is_near = guessed && (speaks_for == at.origin || speaks_for.starts_with(at.origin + "/"));
    if (speaks_for != issuer && !is_near)
      return refused(place + " speaks for " + shortened(speaks_for, 200) + ", not for " + issuer);
    return std::move(*found);
  }
  return refused("the authorization server " + issuer + " does not say how to sign in");
}

Result<Found> discover(http::Web& web, const McpLogin& login) {
  const Address at = address_of(login.url);
  const std::string challenge = challenge_of(web, login.url);
  std::vector<std::string> places;
  if (const std::string named = parameter_of(challenge, "resource_metadata"); !named.empty()) {
    places = {named};
  } else {
    places = {at.origin + "/.well-known/oauth-protected-resource" + at.path};
    if (!at.path.empty()) places.push_back(at.origin + "/.well-known/oauth-protected-resource");
  }
  std::optional<Value> resource;
  for (const std::string& place : places) {
    if (!resource) resource = document(web, place);
  }
  Found found;
  found.resource = at.origin + at.path;
  std::string issuer = at.origin;  // servers before 2025-06-18 are their own authorization server
  bool guessed = true;
  std::vector<std::string> scopes;
  if (resource) {
    const std::string named(resource->string_or("resource", found.resource));
    const Address of = address_of(named.find("://") == std::string::npos ? "https://" + named : named);
    const bool covers = of.origin == at.origin && (at.path == of.path || at.path.starts_with(of.path + "/"));
    if (!covers)
      return refused(login.url + " belongs to another resource by its own words: " + shortened(named, 200));
    found.resource = named;
    const std::vector<std::string> servers = texts_of(*resource, "authorization_servers");
    guessed = servers.empty();
    if (!guessed) issuer = servers[0];
    scopes = texts_of(*resource, "scopes_supported");
  }
  if (!is_safe(issuer)) return refused("the authorization server " + issuer + " has no https:// address");
  EZ_ASSIGN(found.server, server_metadata(web, issuer, guessed));
  found.scope = !login.scope.empty() ? login.scope : parameter_of(challenge, "scope");
  for (const std::string& scope : found.scope.empty() ? scopes : std::vector<std::string>())
    found.scope += (found.scope.empty() ? "" : " ") + scope;
  for (const char* endpoint : {"authorization_endpoint", "token_endpoint"}) {
    if (!is_safe(std::string(found.server.string_or(endpoint, ""))))
      return refused("the " + std::string(endpoint) + " of " + issuer + " has no https:// address");
  }
  const auto methods = texts_of(found.server, "code_challenge_methods_supported");
  if (std::find(methods.begin(), methods.end(), "S256") == methods.end())
    return refused("the authorization server " + issuer + " does not protect its codes (PKCE with S256)");
  return found;
}

// Which way the client shows its secret.
std::string auth_method_of(const Value& server, const McpSignIn& client) {
  if (client.client_secret.empty()) return "none";
  const auto known = texts_of(server, "token_endpoint_auth_methods_supported");
  const bool posts = std::find(known.begin(), known.end(), "client_secret_post") != known.end();
  const bool basic =
      known.empty() || std::find(known.begin(), known.end(), "client_secret_basic") != known.end();
  return posts && !basic ? "client_secret_post" : "client_secret_basic";
}

Status register_client(http::Web& web, const Value& server, const std::string& redirect, McpSignIn& client) {
  const std::string endpoint(server.string_or("registration_endpoint", ""));
  if (endpoint.empty() || !is_safe(endpoint)) {
    return refused(
        client.issuer +
        " takes registered clients only: ask whoever runs it for a client id and give it with --client-id");
  }
  const auto known = texts_of(server, "token_endpoint_auth_methods_supported");
  const bool open = known.empty() || std::find(known.begin(), known.end(), "none") != known.end();
  http::WebRequest request;
  request.url = endpoint;
  request.headers = {{"Accept", "application/json"}};
  request.max_answer_bytes = kMaxDocument;
  request.body = to_json(Value(Value::Map{{"client_name", "ez"},
                                          {"application_type", "native"},
                                          {"redirect_uris", Value::List{redirect}},
                                          {"grant_types", Value::List{"authorization_code", "refresh_token"}},
                                          {"response_types", Value::List{"code"}},
                                          {"token_endpoint_auth_method", open ? "none" : known[0]}}));
  EZ_ASSIGN(const http::WebAnswer answer, web.send(request));
  const auto json = parse_json(answer.body);
  if (answer.status >= 300 || !json.ok() || !json->is_map() || json->string_or("client_id", "").empty())
    return refused(client.issuer + " did not register ez: " + std::to_string(answer.status) + " " +
                   shortened(answer.body, 300));
  client.client_id = json->string_or("client_id", "");
  client.client_secret = json->string_or("client_secret", "");
  client.auth_method = json->string_or("token_endpoint_auth_method", "");
  return {};
}

// 256 random bits as text of URLs.
std::string random_text() {
  std::string bytes;
  for (int i = 0; i < 4; ++i) {
    const std::uint64_t bits = system_random().next();
    for (int shift = 0; shift < 64; shift += 8) bytes += static_cast<char>(bits >> shift & 255);
  }
  return sha256_hex(bytes);
}

std::string pkce_challenge(const std::string& verifier) {
  const std::string hex = sha256_hex(verifier);
  std::string bytes;
  for (std::size_t i = 0; i < hex.size(); i += 2)
    bytes += static_cast<char>(std::stoi(hex.substr(i, 2), nullptr, 16));
  std::string text = to_base64(bytes);
  std::replace(text.begin(), text.end(), '+', '-');
  std::replace(text.begin(), text.end(), '/', '_');
  text.resize(text.find_last_not_of('=') + 1);
  return text;
}

// The browser's way back.
class Return {
 public:
  http::LoopbackReply take(const http::LoopbackCall& call, const std::string& state) {
    const auto value_of = [&](std::string_view name) {
      const auto same = [&](const auto& pair) { return pair.first == name; };
      const auto found = std::find_if(call.query.begin(), call.query.end(), same);
      return found == call.query.end() ? std::string() : found->second;
    };
    // What does not know the state did not come from the page that was shown.
    if (call.path != "/callback" || value_of("state") != state) return {404, "", ""};
    const std::lock_guard lock(mutex_);
    query_ = call.query;
    came_.notify_all();
    return {200, std::string(value_of("code").empty() ? kNoPage : kPage), "text/html"};
  }
  [[nodiscard]] Result<Pairs> wait(milliseconds timeout, const Cancellation* cancel) {
    std::unique_lock lock(mutex_);
    const auto until = std::chrono::steady_clock::now() + timeout;
    while (!query_) {
      if (cancel != nullptr && cancel->cancelled())
        return Error(Code::CallCancelled, "signing in was given up");
      if (std::chrono::steady_clock::now() >= until)
        return Error(Code::RequestTimeout,
                     "nobody signed in within " + std::to_string(timeout.count() / 1000) + " s");
      came_.wait_for(lock, milliseconds(200));
    }
    return *query_;
  }

 private:
  std::mutex mutex_;
  std::condition_variable came_;
  std::optional<Pairs> query_;
};

std::string named(const Pairs& pairs, std::string_view name) {
  const auto found =
      std::find_if(pairs.begin(), pairs.end(), [&](const auto& pair) { return pair.first == name; });
  return found == pairs.end() ? "" : found->second;
}

}  // namespace

Result<McpSignIn> log_in_at_mcp(http::Web& web, const McpLogin& login,
                                const std::function<void(const std::string& address)>& show,
                                const Cancellation* cancel) {
  if (!login.url.starts_with("http://") && !login.url.starts_with("https://"))
    return Error(Code::InvalidArgument, login.url + " is no http:// or https:// address");
  if (!is_safe(login.url))
    return refused(login.url +
                   " is not encrypted: a token would be read on the way. Use its https:// address");
  EZ_ASSIGN(const Found found, discover(web, login));

  const std::string state = random_text();
  Return way_back;
  EZ_ASSIGN(const auto server, http::LoopbackServer::start([&](const http::LoopbackCall& call) {
              return way_back.take(call, state);
            }));
  const std::string redirect = "http://127.0.0.1:" + std::to_string(server->port()) + "/callback";

  McpSignIn out;
  out.url = login.url;
  out.resource = found.resource;
  out.issuer = found.server.string_or("issuer", "");
  out.token_endpoint = found.server.string_or("token_endpoint", "");
  out.client_id = login.client_id;
  out.client_secret = login.client_secret;
  out.scope = found.scope;
  if (out.client_id.empty()) EZ_TRY(register_client(web, found.server, redirect, out));
  if (out.auth_method.empty()) out.auth_method = auth_method_of(found.server, out);

  const std::string verifier = random_text();
  Pairs parameters = {{"response_type", "code"},         {"client_id", out.client_id},
                      {"redirect_uri", redirect},        {"code_challenge", pkce_challenge(verifier)},
                      {"code_challenge_method", "S256"}, {"state", state},
                      {"resource", out.resource}};
  if (!out.scope.empty()) parameters.emplace_back("scope", out.scope);
  const std::string endpoint(found.server.string_or("authorization_endpoint", ""));
  show(endpoint + (endpoint.find('?') == std::string::npos ? "?" : "&") + form_of(parameters));

  EZ_ASSIGN(const Pairs back, way_back.wait(login.timeout, cancel));
  const std::string issuer = named(back, "iss");
  const bool says_issuer = found.server.bool_or("authorization_response_iss_parameter_supported", false);
  if ((says_issuer || !issuer.empty()) && issuer != out.issuer)
    return refused("the answer did not come from " + out.issuer + "; it is not used");
  if (const std::string code = named(back, "code"); !code.empty()) {
    EZ_TRY(ask_for_token(web, out,
                         {{"grant_type", "authorization_code"},
                          {"code", code},
                          {"redirect_uri", redirect},
                          {"code_verifier", verifier}}));
    return out;
  }
  return refused(out.issuer +
                 " says: " + shortened(named(back, "error") + " " + named(back, "error_description"), 300));
}

}  // namespace ez::agents
