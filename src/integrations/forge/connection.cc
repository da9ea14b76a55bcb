#include "forge/connection.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/base64.h"
#include "base/foreign_json.h"
#include "base/read_integer.h"
#include "base/rfc3339.h"
#include "base/sha256.h"
#include "forge/answers.h"
#include "security/jose/jws.h"

namespace ez::forge {
namespace {

constexpr int kMaxListPages = 100;
constexpr std::size_t kMaxCachedBytes = 64 << 20;
constexpr std::size_t kMaxAnswerDepth = 200;  // each level of a list in a Jira text takes four
constexpr int kMaxRedirects = 3;
constexpr std::chrono::minutes kMoveLifetime{10};  // another repository can take the old name
constexpr std::chrono::minutes kLongestTemporaryRefusal{2};
constexpr std::int64_t kFreshTokenMs = 10'000;
constexpr std::size_t kTailBytes = 256 << 10;
constexpr std::size_t kMaxStreamedBytes = 256 << 20;

// The start of an API path that names a repository; empty when there is none.
std::string repository_root(const std::string& path) {
  if (path.starts_with("/repos/")) return path.substr(0, path.find_first_of("/?", path.find('/', 7) + 1));
  if (!path.starts_with("/projects/") && !path.starts_with("/repositories/")) return "";
  return path.substr(0, path.find_first_of("/?", path.find('/', 1) + 1));
}

std::string authorization_of(const ForgeSettings& forge, const std::string& token) {
  if (forge.type == ForgeType::kJira) return "Basic " + to_base64(forge.user + ":" + token);
  return forge.type == ForgeType::kLinear && token.starts_with("lin_api_") ? token : "Bearer " + token;
}

// All workspaces share one API, so another one's key would work, on the wrong tickets.
Result<std::string> linear_account(Connection& connection) {
  EZ_ASSIGN(const Value data, connection.query("", "query { viewer { email } organization { urlKey } }"));
  const std::string workspace = text_at(data, "organization.urlKey");
  if (lower(connection.settings().url).ends_with("/" + lower(workspace)))
    return text_at(data, "viewer.email");
  return Error(Code::ForgeRefused,
               connection.settings().name + ": the token belongs to the workspace " + workspace);
}

}  // namespace

Connection::Connection(ForgeSettings settings, http::AddressGuard outbound, const Cancellation& stop)
    : settings_(std::move(settings)),
      stop_(stop),
      guard_({.kind = "forge",
              .name = settings_.name,
              .timeout = std::chrono::milliseconds(settings_.timeout_ms),
              .unreachable = Code::ForgeUnreachable}),
      cache_(kMaxCachedBytes) {
  web_.set_guard(std::move(outbound));
}

Error Connection::paused() const {
  return Error(Code::ForgeUnreachable,
               settings_.name + " limits calls until " + format_time(paused_until_ms_));
}

http::WebRequest Connection::request(const std::string& bearer, const std::string& method,
                                     const std::string& path) const {
  http::WebRequest out;
  out.method = method;
  out.url = settings_.api + path;
  out.headers.emplace_back("Authorization", authorization_of(settings_, bearer));
  if (is_tracker(settings_.type)) out.headers.emplace_back("Accept", "application/json");
  if (settings_.type == ForgeType::kGitHub) {
    out.headers.emplace_back("Accept", "application/vnd.github+json");
    out.headers.emplace_back("X-GitHub-Api-Version", "2022-11-28");
  }
  out.timeout = out.idle_timeout = std::chrono::milliseconds(settings_.timeout_ms);
  out.max_answer_bytes = JsonLimits().max_bytes;
  out.cancel = &stop_;
  return out;
}

Result<http::WebAnswer> Connection::send(const http::WebRequest& request) {
  if (system_clock().now_ms() < paused_until_ms_) return paused();
  EZ_ASSIGN(CallGuard::Call guarded, guard_.begin());
  auto answer = web_.send(request);
  guarded.end_http(answer);
  if (!answer.ok())
    return Error(Code::ForgeUnreachable, settings_.name + " does not answer: " + answer.error().message());
  const std::int64_t now = system_clock().now_ms();
  if (const std::int64_t pause = asked_pause_s(*answer, now); pause > 0) {
    paused_until_ms_ = now + pause * 1000;
    if (answer->status >= 400) return paused();
  }
  if (is_anonymous_answer(*answer))
    return Error(Code::ForgeRefused,
                 settings_.name + " does not accept the token: it is wrong, expired or revoked");
  return answer;
}

Result<http::WebAnswer> Connection::follow(http::WebRequest asked, const std::function<void()>& restart) {
  if (!asked.url.starts_with(settings_.api + "/")) return send(asked);
  const std::string root = repository_root(asked.url.substr(settings_.api.size()));
  // A redirect counts against the rate limit, so the new place is remembered.
  if (const Value moved = cache_.get("moved " + root); moved.is_string())
    asked.url.replace(settings_.api.size(), root.size(), moved.as_string());
  for (int redirects = 0;; ++redirects) {
    EZ_ASSIGN(http::WebAnswer answer, send(asked));
    EZ_ASSIGN(const std::string path, new_path(asked, answer));
    if (path.empty() || redirects == kMaxRedirects) return answer;
    if (const std::string now = repository_root(path); !root.empty() && !now.empty())
      cache_.put("moved " + root, now, kMoveLifetime);
    asked.url = settings_.api + path;
    if (restart) restart();
  }
}

Result<std::string> Connection::new_path(const http::WebRequest& asked, const http::WebAnswer& answer) {
  if (answer.status != 405 || !contains_ignoring_case(answer.body, "moved projects"))
    return redirect_within(settings_.api, answer);
  // GitLab redirects only a GET.
  const std::string path = asked.url.substr(settings_.api.size());
  const std::string root = repository_root(path);
  http::WebRequest lookup = asked;
  lookup.method = "GET";
  lookup.url = settings_.api + root;
  lookup.body.clear();
  EZ_ASSIGN(const http::WebAnswer found, send(lookup));
  const std::string moved = repository_root(redirect_within(settings_.api, found));
  return moved.empty() ? moved : moved + path.substr(root.size());
}

Error Connection::refusal(const http::WebRequest& asked, const std::string& what,
                          const http::WebAnswer& answer) {
  Error error = error_of_answer(settings_.name + ": " + what, answer);
  bool is_temporary = is_temporary_refusal(answer);
  const std::string authorization(http::find_header(asked.headers, "authorization").value_or(""));
  if (const Value made = cache_.get(authorization); answer.status == 401 && !made.is_null()) {
    // An app's new token takes some seconds to become valid everywhere. An older one was revoked.
    is_temporary = true;
    if (system_clock().now_ms() - made.int_or("at_ms", 0) > kFreshTokenMs) cache_.erase(text_at(made, "key"));
  }
  if (!is_temporary || cache_.age("temporary " + sha256_hex(what + asked.body), std::chrono::minutes(10)) >
                           kLongestTemporaryRefusal)
    return error;
  return Error(Code::ForgeUnreachable, error.message());
}

Result<Value> Connection::json_of(const http::WebRequest& asked, const std::string& path,
                                  const http::WebAnswer& answer) {
  const std::string what = asked.method + " " + path.substr(0, path.find('?'));
  if (answer.status >= 300) return refusal(asked, what, answer);
  auto parsed =
      parse_foreign_json(answer.body.empty() ? "null" : answer.body, {.max_depth = kMaxAnswerDepth});
  if (parsed.ok()) return parsed;
  return Error(Code::ForgeUnreachable, settings_.name + ": " + what + " is not answered with JSON");
}

Result<Connection::Page> Connection::exchange(const std::string& bearer, const std::string& method,
                                              const std::string& path, const Value& body) {
  http::WebRequest asked = request(bearer, method, path);
  if (!body.is_null()) asked.body = to_json(body);
  const Value known = method == "GET" ? cache_.get(path) : Value();
  if (!known.is_null()) asked.headers.emplace_back("If-None-Match", text_at(known, "etag"));
  EZ_ASSIGN(const http::WebAnswer answer, follow(asked));
  if (answer.status == 304 && !known.is_null())
    return Page{member_at(known, "body"), known.bool_or("more", false)};
  EZ_ASSIGN(const Value parsed, json_of(asked, path, answer));
  const bool more =
      contains_ignoring_case(http::find_header(answer.headers, "link").value_or(""), "rel=\"next\"");
  const std::string_view etag = http::find_header(answer.headers, "etag").value_or("");
  if (method == "GET" && !etag.empty())
    cache_.put(path, Value::Map{{"body", parsed}, {"etag", etag}, {"more", more}}, std::chrono::days(30),
               answer.body.size());
  return Page{parsed, more};
}

Result<std::string> Connection::app_assertion() const {
  const std::int64_t now = system_clock().now_ms() / 1000;
  const Value claims(Value::Map{{"iss", settings_.app_id}, {"iat", now - 60}, {"exp", now + 480}});
  EZ_ASSIGN(const security::Key key, security::Key::from_pem(settings_.app_key.value()));
  return security::sign_jws(to_json(claims), {key}, security::SignatureAlgorithm::kRs256,
                            Value::Map{{"typ", "JWT"}});
}

Result<std::string> Connection::token(const std::string& repository) {
  if (settings_.app_key.empty()) return settings_.token.read();
  const std::string key = "token " + repository;
  if (const Value known = cache_.get(key); known.is_string()) return known.as_string();
  EZ_ASSIGN(const std::string assertion, app_assertion());
  EZ_ASSIGN(const Page installed, exchange(assertion, "GET", "/repos/" + repository + "/installation", {}));
  // A renamed repository is redirected to its id, and its old name gets no token.
  const std::string moved = text_at(cache_.get("moved /repos/" + repository), "");
  const std::string& named = moved.empty() ? repository : moved;
  const std::string last = named.substr(named.rfind('/') + 1);
  const bool by_id = moved.starts_with("/repositories/");
  Value only;
  only.push(by_id ? Value(leading_number(last)) : Value(last));
  const Value scope(Value::Map{{by_id ? "repository_ids" : "repositories", only}});
  const std::string path = "/app/installations/" + text_at(installed.body, "id") + "/access_tokens";
  EZ_ASSIGN(const Page made, exchange(assertion, "POST", path, scope));
  std::string text = text_at(made.body, "token");
  const std::int64_t now = system_clock().now_ms();
  const std::chrono::milliseconds lifetime(time_at(made.body, "expires_at") - now);
  cache_.put("Bearer " + text, Value::Map{{"at_ms", now}, {"key", key}}, lifetime);
  cache_.put(key, text, lifetime - std::chrono::minutes(15));
  return text;
}

Result<std::string> Connection::account() {
  if (const std::lock_guard lock(mutex_); !account_.empty()) return account_;
  EZ_ASSIGN(const std::string login, read_account());
  // The comments of deleted accounts have no login either, and must not pass for ez's.
  if (login.empty()) return Error(Code::ForgeRefused, settings_.name + " does not say whose token it is");
  const std::lock_guard lock(mutex_);
  return account_ = login;
}

Result<std::string> Connection::read_account() {
  if (settings_.type == ForgeType::kLinear) return linear_account(*this);
  if (is_tracker(settings_.type)) {
    EZ_ASSIGN(const Value myself, call("", "GET", "/myself"));
    return text_at(myself, settings_.type == ForgeType::kJira ? "accountId" : "name");
  }
  if (!settings_.app_key.empty()) {
    EZ_ASSIGN(const std::string assertion, app_assertion());
    EZ_ASSIGN(const Page app, exchange(assertion, "GET", "/app", {}));
    return text_at(app.body, "slug") + "[bot]";
  }
  const auto user = call("", "GET", "/user");
  if (user.ok()) return text_at(*user, settings_.type == ForgeType::kGitLab ? "username" : "login");
  if (settings_.type != ForgeType::kGitHub ||
      !contains_ignoring_case(user.error().message(), "by integration"))
    return user.error();
  // An installation token. Without the suffix, the login could be that of a person.
  EZ_ASSIGN(const Value data, query("", "query { viewer { login } }"));
  const std::string login = text_at(data, "viewer.login");
  return login.empty() || login.ends_with("[bot]") ? login : login + "[bot]";
}

Result<http::WebAnswer> Connection::probe(const std::string& repository, const std::string& method,
                                          const std::string& path, const Value& body) {
  EZ_ASSIGN(const std::string bearer, token(repository));
  http::WebRequest asked = request(bearer, method, path);
  if (!body.is_null()) asked.body = to_json(body);
  return follow(std::move(asked));
}

Result<Value> Connection::query(const std::string& repository, const std::string& text,
                                Value::Map variables) {
  EZ_ASSIGN(const std::string bearer, token(repository));
  http::WebRequest asked = request(bearer, "POST", "/graphql");
  // An Enterprise Server has /api/graphql beside /api/v3.
  if (settings_.api.ends_with("/v3")) asked.url.erase(settings_.api.size() - 3, 3);
  asked.body = to_json(Value(Value::Map{{"query", text}, {"variables", std::move(variables)}}));
  EZ_ASSIGN(const http::WebAnswer answer, send(asked));
  if (settings_.type == ForgeType::kLinear) EZ_TRY(linear_status(settings_.name, answer));
  EZ_ASSIGN(const Value result, json_of(asked, "/graphql", answer));
  const Value::List& errors = list_at(result, "errors");
  if (errors.empty()) return member_at(result, "data");
  return Error(Code::ForgeRefused, settings_.name + ": a GraphQL query fails: " +
                                       text_at(errors.front(), "message").substr(0, 300));
}

Result<Value> Connection::call(const std::string& repository, const std::string& method,
                               const std::string& path, const Value& body) {
  EZ_ASSIGN(const std::string bearer, token(repository));
  EZ_ASSIGN(const Page page, exchange(bearer, method, path, body));
  return page.body;
}

Result<Value::List> Connection::list(const std::string& repository, const std::string& path,
                                     std::string_view member) {
  EZ_ASSIGN(const std::string bearer, token(repository));
  const bool gitea = settings_.type == ForgeType::kGitea;
  const std::size_t size = gitea ? 50 : 100;
  const std::string paged = path + (path.find('?') == path.npos ? "?" : "&") +
                            (gitea ? "limit=" : "per_page=") + std::to_string(size) + "&page=";
  Value::List all;
  for (int number = 1; number <= kMaxListPages; ++number) {
    EZ_ASSIGN(const Page page, exchange(bearer, "GET", paged + std::to_string(number), {}));
    const Value::List& items = list_at(page.body, member);
    // Some lists of Gitea have no pages, and give all again.
    if (items.empty() || (!all.empty() && items.front() == all.front())) return all;
    all.insert(all.end(), items.begin(), items.end());
    // A full page keeps its ETag when another one comes to follow it.
    if (!page.more && items.size() != size) return all;
  }
  return Error(Code::ForgeRefused, settings_.name + ": " + path + " has more than 100 pages");
}

Result<std::string> Connection::tail(const std::string& repository, const std::string& path) {
  EZ_ASSIGN(const std::string bearer, token(repository));
  http::WebRequest asked = request(bearer, "GET", path);
  std::string text;
  std::size_t streamed = 0;
  asked.sink = [&](std::string_view piece) {
    text += piece;
    if (text.size() > kTailBytes) text.erase(0, text.size() - kTailBytes);
    return (streamed += piece.size()) < kMaxStreamedBytes;
  };
  EZ_TRY(stream(asked, "GET " + path, [&] { text.clear(); }));
  return text;
}

Result<std::string> Connection::download(const std::string& repository, const std::string& url,
                                         std::size_t max_bytes) {
  if (!url.starts_with(uploads_url(settings_) + "/") && !url.starts_with(settings_.api + "/"))
    return Error(Code::ForgeRefused, "the file is not at " + settings_.name);
  EZ_ASSIGN(const std::string bearer, token(repository));
  http::WebRequest asked = request(bearer, "GET", "");
  asked.url = url;
  std::erase_if(asked.headers, [](const auto& header) { return header.first == "Accept"; });
  std::string bytes;
  asked.sink = [&](std::string_view piece) { return (bytes += piece).size() <= max_bytes; };
  EZ_TRY(stream(asked, "GET of a file", [&] { bytes.clear(); }));
  return bytes;
}

Result<Value> Connection::upload(const std::string& repository, const std::string& path,
                                 const std::string& field, const PictureFile& file) {
  EZ_ASSIGN(const std::string bearer, token(repository));
  http::WebRequest asked = request(bearer, "POST", path);
  const std::string boundary = sha256_hex(file.bytes);  // no file holds its own hash
  asked.content_type = "multipart/form-data; boundary=" + boundary;
  asked.body = "--" + boundary + "\r\nContent-Disposition: form-data; name=\"" + field + "\"; filename=\"" +
               file.name + "\"\r\nContent-Type: " + file.media_type + "\r\n\r\n" + file.bytes + "\r\n--" +
               boundary + "--\r\n";
  EZ_ASSIGN(const http::WebAnswer answer, follow(asked));
  const std::string what = settings_.name + ": POST " + path;
  if (answer.status >= 300) return refusal(asked, "POST " + path, answer);
  auto parsed = parse_foreign_json(answer.body);
  if (!parsed.ok()) return Error(Code::ForgeRefused, what + " is not answered with JSON");
  return parsed;
}

Result<std::string> Connection::download_signed(const std::string& url, std::size_t max_bytes) {
  http::WebRequest asked = request("", "GET", "");
  asked.url = url;
  std::string bytes;
  asked.sink = [&](std::string_view piece) { return (bytes += piece).size() <= max_bytes; };
  EZ_TRY(stream_from_storage(asked, "GET of a file"));
  return bytes;
}

Status Connection::stream_from_storage(http::WebRequest asked, const std::string& what) {
  asked.headers.clear();
  const auto stored = (asked.url.starts_with(settings_.url + "/") ? web_ : web_.guarded()).send(asked);
  if (!stored.ok())
    return Error(Code::ForgeRefused, "its storage gives " + std::string(stored.error().name()));
  if (stored->status >= 300) return refusal(asked, what, *stored);
  return {};
}

Status Connection::stream(http::WebRequest asked, const std::string& what,
                          const std::function<void()>& restart) {
  EZ_ASSIGN(http::WebAnswer answer, follow(asked, restart));
  const bool redirects = answer.status == 302 || answer.status == 303 || answer.status == 307;
  if (const auto location = http::find_header(answer.headers, "location"); location && redirects) {
    asked.url = *location;
    restart();
    return stream_from_storage(std::move(asked), what);
  }
  if (answer.status >= 300) return refusal(asked, what, answer);
  return {};
}

const Value& member_at(const Value& value, std::string_view path) {
  static const Value kNone;
  if (path.empty()) return value;
  const auto dot = path.find('.');
  const Value* inner = value.find(path.substr(0, dot));
  return inner == nullptr ? kNone : member_at(*inner, dot == path.npos ? "" : path.substr(dot + 1));
}

std::string text_at(const Value& value, std::string_view path) {
  const Value& member = member_at(value, path);
  if (member.is_int()) return std::to_string(member.as_int());
  return member.is_string() ? member.as_string() : "";
}

const Value::List& list_at(const Value& value, std::string_view path) {
  static const Value::List kNone;
  const Value& member = member_at(value, path);
  return member.is_list() ? member.as_list() : kNone;
}

std::int64_t time_at(const Value& value, std::string_view path) {
  return parse_rfc3339(text_at(value, path)).value_or(0);
}

std::int64_t leading_number(std::string_view text) {
  return std::max<std::int64_t>(leading_integer<std::int64_t>(text), 0);
}

}  // namespace ez::forge
