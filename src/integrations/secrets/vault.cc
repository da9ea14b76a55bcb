#include "secrets/vault.h"

#include <algorithm>
#include <cctype>

#include "base/json.h"
#include "base/value_members.h"

namespace ez::secrets {
namespace {

constexpr std::int64_t kVaultTimeoutMs = 5'000;
constexpr std::int64_t kLongestTokenSeconds = 86'400;  // one that lives longer is treated as if it did not
constexpr std::size_t kMaxReasonBytes = 400;
constexpr const char* kServiceAccountToken = "/var/run/secrets/kubernetes.io/serviceaccount/token";

// What Vault says went wrong, on one line.
std::string reasons_of(const Value& body) {
  const Value& errors = member_at(body, "errors");
  std::string text;
  if (!errors.is_list()) return text;
  for (const Value& error : errors.as_list()) {
    if (error.is_string()) text += ": " + error.as_string();
  }
  std::replace_if(
      text.begin(), text.end(), [](unsigned char c) { return c < ' '; }, ' ');
  return text.substr(0, std::min(kMaxReasonBytes, text.find_last_not_of(' ') + 1));
}

Result<Value> body_of(const Result<http::WebAnswer>& answer, const std::string& path) {
  if (!answer.ok()) return answer.error();
  const int status = answer->status;
  if (status == 204) return Value();
  const auto body = parse_json(answer->body);
  const std::string said = "Vault answers " + path + " with status " + std::to_string(status);
  if (!body.ok()) return Error(Code::VaultUnreachable, said + " and without JSON");
  if (status == 200) return *body;
  const std::string reasons = reasons_of(*body);
  if (status == 404 && reasons.empty()) return Value();
  // 412: a standby lags behind; 429: a quota.
  const bool refused = status >= 400 && status < 500 && status != 412 && status != 429;
  return Error(refused ? Code::VaultRefused : Code::VaultUnreachable, said + reasons);
}

std::chrono::seconds lifetime_of(const Value& body) {
  const std::int64_t given = member_at(body, "auth").int_or("lease_duration", 0);
  return std::chrono::seconds(given > 0 ? std::min(given, kLongestTokenSeconds) : kLongestTokenSeconds);
}

}  // namespace

std::string read_vault_path(security::Section& section, std::string_view key, const std::string& fallback) {
  std::string path = fallback.empty() ? section.need_text(key) : section.text(key).value_or(fallback);
  if (path.ends_with('/')) path.pop_back();
  const bool plain = std::all_of(path.begin(), path.end(), [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.' || c == '/';
  });
  if (!plain || path.empty() || path[0] == '/' || path.find("..") != std::string::npos)
    section.fail(key, "must be a relative path of letters, digits and - _ . /");
  return path;
}

Value Vault::Answer::data() const { return member_at(body, "data"); }

Result<std::shared_ptr<Vault>> Vault::configure(const security::SecurityFile& file) {
  security::Section section = file.section("vault");
  if (!section.present()) return std::shared_ptr<Vault>();
  std::shared_ptr<Vault> vault(new Vault);
  vault->address_ = section.need_text("address");
  if (vault->address_.ends_with('/')) vault->address_.pop_back();
  if (!vault->address_.starts_with("https://") && !vault->address_.starts_with("http://"))
    section.fail("address", "must begin with https:// or http://");
  if (section.has("namespace")) vault->name_space_ = read_vault_path(section, "namespace");
  vault->timeout_ = std::chrono::milliseconds(section.duration_ms("timeout").value_or(kVaultTimeoutMs));
  vault->guard_ = std::make_unique<CallGuard>(
      CallGuardOptions{"vault", vault->address_, kConnections, vault->timeout_, {5, 100, 2'000}});
  vault->read_auth(section.map("auth"));
  EZ_TRY(section.done());
  return vault;
}

void Vault::read_auth(security::Section auth) {
  auth_method_ = auth.text("method").value_or("token");
  if (auth_method_ == "token") {
    credential_ = CredentialSetting::named(auth, "token");
    if (!credential_.given()) credential_.variable = "VAULT_TOKEN";
    return;
  }
  const bool approle = auth_method_ == "approle";
  if (!approle && auth_method_ != "kubernetes" && auth_method_ != "jwt")
    auth.fail("method", "must be token, approle, kubernetes or jwt");
  auth_mount_ = read_vault_path(auth, "mount", auth_method_);
  role_ = auth.need_text(approle ? "role_id" : "role");
  const std::string proof = approle ? "secret_id" : "jwt";
  credential_ = CredentialSetting::named(auth, proof);
  if (!credential_.given() && auth_method_ == "kubernetes")
    credential_.file = Credential::in_file(kServiceAccountToken);
  if (!credential_.given()) auth.fail("", "needs " + proof + "_file or " + proof + "_env");
}

Result<http::WebAnswer> Vault::send(const std::string& method, const std::string& path, const Value& body,
                                    const std::string& token) {
  if (std::any_of(token.begin(), token.end(), [](unsigned char c) { return c <= ' ' || c > '~'; }))
    return Error(Code::VaultRefused, "the token for Vault is not one word of ASCII");
  http::WebRequest request;
  request.method = method;
  request.url = address_ + "/v1/" + path;
  request.headers.emplace_back("X-Vault-Request", "true");
  if (!token.empty()) request.headers.emplace_back("X-Vault-Token", token);
  if (!name_space_.empty()) request.headers.emplace_back("X-Vault-Namespace", name_space_);
  if (!body.is_null()) request.body = to_json(body);
  auto place = guard_->begin();
  if (!place.ok()) return Error(Code::VaultUnreachable, "Vault does not answer: " + place.error().message());
  request.timeout = request.idle_timeout = place->timeout();
  auto answer = web_.send(request);
  // A sealed Vault answers at once, and its own words help most.
  if (answer.ok()) {
    place->succeeded();
  } else {
    place->end_http(answer);
  }
  if (!answer.ok())
    return Error(Code::VaultUnreachable, "Vault does not answer: " + answer.error().message());
  return answer;
}

Result<std::string> Vault::current_token(const std::string& refused) {
  if (auth_method_ == "token") return credential_.read(Code::VaultRefused);
  const auto now = std::chrono::steady_clock::now();
  {
    const std::lock_guard lock(mutex_);
    if (now < replace_at_ && token_ != refused) return token_;
  }
  EZ_ASSIGN(const std::string proof, credential_.read(Code::VaultRefused));
  const Value login = auth_method_ == "approle" ? Value::Map{{"role_id", role_}, {"secret_id", proof}}
                                                : Value::Map{{"role", role_}, {"jwt", proof}};
  const std::string path = "auth/" + auth_mount_ + "/login";
  EZ_ASSIGN(const Value body, body_of(send("POST", path, login, ""), path));
  const std::string token(member_at(body, "auth").string_or("client_token", ""));
  if (token.empty()) return Error(Code::VaultRefused, "Vault answers " + path + " without a token");
  const std::lock_guard lock(mutex_);
  token_ = token;
  replace_at_ = now + lifetime_of(body) / 2;
  return token;
}

Result<Vault::Answer> Vault::call(const std::string& method, const std::string& path, const Value& body) {
  Answer out;
  EZ_ASSIGN(out.token, current_token(""));
  auto answer = send(method, path, body, out.token);
  if (answer.ok() && answer->status == 403) {  // the token may have been revoked
    EZ_ASSIGN(out.token, current_token(out.token));
    answer = send(method, path, body, out.token);
  }
  EZ_ASSIGN(out.body, body_of(answer, path));
  return out;
}

Result<std::chrono::seconds> Vault::renew_token(const std::string& token) {
  const std::string path = "auth/token/renew-self";
  const auto body = body_of(send("POST", path, Value::Map{}, token), path);
  if (body.ok()) return lifetime_of(*body);
  if (body.error().retry()) return body.error();
  return std::chrono::seconds(0);
}

Result<std::chrono::seconds> Vault::renew_own_token() {
  if (auth_method_ != "token") return std::chrono::seconds(0);
  EZ_ASSIGN(const std::string token, current_token(""));
  return renew_token(token);
}

}  // namespace ez::secrets
