#include "forge/connection.h"

#include <algorithm>
#include <charconv>

#include "base/ascii.h"
#include "base/foreign_json.h"
#include "base/rfc3339.h"
#include "base/sha256.h"
#include "security/jose/jws.h"

namespace ez::forge {
namespace {

constexpr int kMaxListPages = 100;
constexpr std::size_t kMaxCachedBytes = 16 << 20;
constexpr std::size_t kMaxAppTokens = 1'000;
constexpr std::size_t kTailBytes = 256 << 10;
constexpr std::size_t kMaxStreamedBytes = 256 << 20;

// -1: absent.
std::int64_t header_number(const http::WebAnswer& answer, std::string_view name) {
  const std::string_view text = http::find_header(answer.headers, name).value_or("");
  std::int64_t number = -1;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return std::max<std::int64_t>(number, -1);
}

// How long the forge wants to be left alone; 0: it does not say so.
std::int64_t asked_pause_s(const http::WebAnswer& answer, std::int64_t now_ms) {
  const auto bounded = [](std::int64_t seconds) { return std::clamp<std::int64_t>(seconds, 1, 3'600); };
  if (const auto after = header_number(answer, "retry-after"); after >= 0 && answer.status >= 400)
    return bounded(after);
  for (const std::string prefix : {"x-ratelimit-", "ratelimit-"}) {
    if (header_number(answer, prefix + "remaining") == 0)
      return bounded(header_number(answer, prefix + "reset") - now_ms / 1000);
  }
  const bool secondary = answer.status == 403 && contains_ignoring_case(answer.body, "rate limit");
  return secondary || answer.status == 429 ? 60 : 0;
}

Error error_of_answer(const std::string& what, const http::WebAnswer& answer) {
  std::string message = what + " is answered with " + std::to_string(answer.status);
  if (answer.status >= 500 || answer.status == 408) return Error(Code::ForgeUnreachable, message);
  if (answer.status == 404)
    return Error(Code::ForgeNotFound, message + ": it does not exist, or the token has no right to it");
  if (answer.status < 400) return Error(Code::ForgeRefused, message + ": the repository has moved");
  const auto body = parse_foreign_json(answer.body);
  for (const std::string_view key : {"message", "error", "errors"}) {
    if (body.ok() && body->find(key) != nullptr) message += ": " + to_json(*body->find(key)).substr(0, 300);
  }
  return Error(Code::ForgeRefused, message);
}

}  // namespace

Connection::Connection(ForgeSettings settings, http::AddressGuard outbound, const Cancellation& stop)
    : settings_(std::move(settings)),
      stop_(stop),
      guard_({.kind = "forge",
              .name = settings_.name,
              .timeout = std::chrono::milliseconds(settings_.timeout_ms),
              .unreachable = Code::ForgeUnreachable}) {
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
  out.headers.emplace_back("Authorization", "Bearer " + bearer);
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
  return answer;
}

Result<Connection::Page> Connection::exchange(const std::string& bearer, const std::string& method,
                                              const std::string& path, const Value& body) {
  http::WebRequest asked = request(bearer, method, path);
  if (!body.is_null()) asked.body = to_json(body);
  Page page;
  if (method == "GET") {
    const std::lock_guard lock(mutex_);
    if (const auto known = pages_.find(path); known != pages_.end()) page = known->second;
  }
  if (!page.etag.empty()) asked.headers.emplace_back("If-None-Match", page.etag);
  EZ_ASSIGN(const http::WebAnswer answer, send(asked));
  if (answer.status == 304 && !page.etag.empty()) return page;
  const std::string what = settings_.name + ": " + method + " " + path.substr(0, path.find('?'));
  const std::lock_guard lock(mutex_);
  if (answer.status == 401) app_tokens_.clear();
  if (answer.status >= 300) return error_of_answer(what, answer);
  const auto parsed = parse_foreign_json(answer.body.empty() ? "null" : answer.body);
  if (!parsed.ok()) return Error(Code::ForgeUnreachable, what + " is not answered with JSON");
  page.body = *parsed;
  page.more = contains_ignoring_case(http::find_header(answer.headers, "link").value_or(""), "rel=\"next\"");
  page.etag = http::find_header(answer.headers, "etag").value_or("");
  if (method != "GET" || page.etag.empty()) return page;
  page_bytes_ += answer.body.size() + path.size();
  if (page_bytes_ > kMaxCachedBytes) {
    pages_.clear();
    page_bytes_ = answer.body.size();
  }
  return pages_[path] = page;
}

Result<std::string> Connection::app_assertion() const {
  const std::int64_t now = system_clock().now_ms() / 1000;
  const Value claims(Value::Map{{"iss", settings_.app_id}, {"iat", now - 60}, {"exp", now + 480}});
  return security::sign_jws(to_json(claims), {*settings_.app_key}, security::SignatureAlgorithm::kRs256,
                            Value::Map{{"typ", "JWT"}});
}

Result<std::string> Connection::token(const std::string& repository) {
  if (!settings_.app_key) return settings_.token.read();
  {
    const std::lock_guard lock(mutex_);
    const auto known = app_tokens_.find(repository);
    if (known != app_tokens_.end() && known->second.until_ms > system_clock().now_ms())
      return known->second.text;
  }
  EZ_ASSIGN(const std::string assertion, app_assertion());
  EZ_ASSIGN(const Page installed, exchange(assertion, "GET", "/repos/" + repository + "/installation", {}));
  Value names;
  names.push(repository.substr(repository.find('/') + 1));
  const Value scope(Value::Map{{"repositories", names}});
  const std::string path = "/app/installations/" + text_at(installed.body, "id") + "/access_tokens";
  EZ_ASSIGN(const Page made, exchange(assertion, "POST", path, scope));
  const std::lock_guard lock(mutex_);
  if (app_tokens_.size() >= kMaxAppTokens) app_tokens_.clear();
  app_tokens_[repository] = {text_at(made.body, "token"), time_at(made.body, "expires_at") - 900'000};
  return app_tokens_[repository].text;
}

Result<std::string> Connection::account() {
  if (const std::lock_guard lock(mutex_); !account_.empty()) return account_;
  const bool app = settings_.app_key.has_value();
  EZ_ASSIGN(const std::string bearer, app ? app_assertion() : settings_.token.read());
  EZ_ASSIGN(const Page page, exchange(bearer, "GET", app ? "/app" : "/user", {}));
  const std::lock_guard lock(mutex_);
  if (app) return account_ = text_at(page.body, "slug") + "[bot]";
  return account_ = text_at(page.body, settings_.type == ForgeType::kGitLab ? "username" : "login");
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
  if (!url.starts_with(settings_.url + "/") && !url.starts_with(settings_.api + "/"))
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
  EZ_ASSIGN(const http::WebAnswer answer, send(asked));
  const std::string what = settings_.name + ": POST " + path;
  if (answer.status >= 300) return error_of_answer(what, answer);
  auto parsed = parse_foreign_json(answer.body);
  if (!parsed.ok()) return Error(Code::ForgeRefused, what + " is not answered with JSON");
  return parsed;
}

Status Connection::stream(http::WebRequest asked, const std::string& what,
                          const std::function<void()>& restart) {
  EZ_ASSIGN(http::WebAnswer answer, send(asked));
  const bool redirects = answer.status == 302 || answer.status == 303 || answer.status == 307;
  if (const auto location = http::find_header(answer.headers, "location"); location && redirects) {
    asked.url = *location;
    asked.headers.clear();
    restart();
    auto stored = (asked.url.starts_with(settings_.url + "/") ? web_ : web_.guarded()).send(asked);
    if (!stored.ok())
      return Error(Code::ForgeRefused, "its storage gives " + std::string(stored.error().name()));
    answer = std::move(*stored);
  }
  if (answer.status >= 300) return error_of_answer(settings_.name + ": " + what, answer);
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

}  // namespace ez::forge
