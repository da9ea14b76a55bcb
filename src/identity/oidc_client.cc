#include "identity/oidc_client.h"

#include "base/ascii.h"
#include "base/base64.h"
#include "base/json.h"
#include "http/url.h"
#include "identity/oidc_claims.h"
#include "identity/oidc_groups.h"
#include "security/crypto/primitives.h"
#include "security/crypto/private_file.h"
#include "security/jose/jwt.h"
#include "security/token_file.h"

namespace ez::identity {
namespace {

constexpr std::chrono::seconds kProviderPatience{10};
constexpr std::size_t kMaxProviderAnswer = 256 * 1024;

std::string form_text(const Form& form) {
  std::string text;
  for (const auto& [name, value] : form) {
    if (!text.empty()) text += '&';
    text += name + "=" + http::percent_encode(value);
  }
  return text;
}

std::string with_spaces(const std::vector<std::string>& words) {
  std::string text;
  for (const std::string& word : words) text += (text.empty() ? "" : " ") + word;
  return text;
}

// The provider's words, short and without control characters.
std::string quoted_member(const Value& answer, std::string_view name) {
  return to_json(answer.string_or(name, "").substr(0, 200));
}

Result<std::string> read_client_secret(const std::string& path) {
  EZ_ASSIGN(std::string secret, security::read_private_file(path, 4096));
  if (secret.starts_with("\xEF\xBB\xBF")) secret.erase(0, 3);
  return std::string(strip(secret));
}

}  // namespace

Error OidcClient::failed(const std::string& why) const {
  return Error(Code::IdentityProviderFailed, "the provider " + provider_.name + " " + why);
}

Error OidcClient::refused(const std::string& why) const {
  return Error(Code::SignInFailed, "the sign-in at " + provider_.name + " is refused: " + why,
               "Begin again.");
}

Result<std::string> OidcClient::url_in(const Value& document, const std::string& name) const {
  std::string url(document.string_or(name, ""));
  if (url.empty()) return failed("has no " + name);
  // Only a provider on this machine may send us to plain ports of this machine.
  if (url.starts_with("https://") || (provider_.issuer.starts_with("http://") && is_protected_url(url)))
    return url;
  return failed("has a " + name + " without https://");
}

Result<Value> OidcClient::send(http::WebRequest request) const {
  request.timeout = request.idle_timeout = kProviderPatience;
  request.max_answer_bytes = kMaxProviderAnswer;
  request.cancel = &cancel_;
  request.headers.emplace_back("Accept", "application/json");
  const auto answer = web_.send(request);
  if (!answer.ok()) return failed("cannot be reached: " + answer.error().message());
  auto body = parse_json(answer->body);
  if (body.ok() && body->is_map() &&
      (answer->status == 200 || (request.method == "POST" && !body->string_or("error", "").empty())))
    return body;
  return failed("gives no usable answer at " + request.url + " (status " + std::to_string(answer->status) +
                ")");
}

Result<Value> OidcClient::get(const std::string& url, http::HeaderList headers) const {
  http::WebRequest request;
  request.method = std::string("GET");
  request.url = url;
  request.headers = std::move(headers);
  return send(std::move(request));
}

Result<Value> OidcClient::post(const std::string& endpoint, Form form) const {
  http::WebRequest request;
  EZ_ASSIGN(request.url, url_in(metadata_, endpoint));
  form["client_id"] = provider_.client_id;
  if (!provider_.client_secret_file.empty()) {
    EZ_ASSIGN(const std::string secret, read_client_secret(provider_.client_secret_file));
    constexpr std::string_view kMethods = "token_endpoint_auth_methods_supported";
    if (metadata_.find(kMethods) == nullptr || claim_has(metadata_, kMethods, "client_secret_basic")) {
      const std::string pair = http::percent_encode(provider_.client_id) + ":" + http::percent_encode(secret);
      request.headers.emplace_back("Authorization", "Basic " + to_base64(pair));
    } else {
      form["client_secret"] = secret;
    }
  }
  request.content_type = "application/x-www-form-urlencoded";
  request.body = form_text(form);
  EZ_ASSIGN(const Value answer, send(std::move(request)));
  const std::string_view error = answer.string_or("error", "");
  if (error.empty() || error == "authorization_pending" || error == "slow_down") return answer;
  const std::string said = quoted_member(answer, "error") + ", " + quoted_member(answer, "error_description");
  if (error == "invalid_grant" || error == "access_denied" || error == "expired_token") return refused(said);
  if (error == "invalid_client" || error == "unauthorized_client")
    return failed("does not accept client_id and client_secret_file for this: " + said);
  return failed("says " + said);
}

Status OidcClient::discover() {
  std::string base = provider_.issuer;
  if (base.ends_with('/')) base.pop_back();
  EZ_ASSIGN(metadata_, get(base + "/.well-known/openid-configuration"));
  if (metadata_.string_or("issuer", "") == provider_.issuer) return {};
  return failed("calls itself " + quoted_member(metadata_, "issuer") +
                ", and `issuer` has to be exactly that");
}

Form OidcClient::authorization(const std::string& verifier, bool step_up) const {
  Form form{{"client_id", provider_.client_id},
            {"scope", with_spaces(provider_.scopes)},
            {"code_challenge", to_base64url(security::sha256(verifier))},
            {"code_challenge_method", "S256"}};
  if (step_up) {
    form.emplace("prompt", "login");
    form.emplace("max_age", "1");  // obliges it to tell "auth_time"; some drop a 0 in the device flow
    if (!provider_.mfa_acr.empty()) form.emplace("acr_values", with_spaces(provider_.mfa_acr));
  }
  return form;
}

Result<std::string> OidcClient::authorization_url(Form form) const {
  EZ_ASSIGN(const std::string url, url_in(metadata_, "authorization_endpoint"));
  form.emplace("response_type", "code");
  return url + (url.find('?') == std::string::npos ? '?' : '&') + form_text(form);
}

Result<Value> OidcClient::authorize_device(Form form) const {
  EZ_ASSIGN(Value answer, post("device_authorization_endpoint", std::move(form)));
  EZ_TRY(url_in(answer, "verification_uri"));
  if (answer.find("verification_uri_complete") != nullptr)
    EZ_TRY(url_in(answer, "verification_uri_complete"));
  if (answer.string_or("device_code", "").empty()) return failed("gives no device_code");
  return answer;
}

Status OidcClient::check_issuer(const std::string& issuer) const {
  if (issuer == provider_.issuer ||
      (issuer.empty() && !metadata_.bool_or("authorization_response_iss_parameter_supported", false)))
    return {};
  return refused("the code comes from another issuer");
}

Result<Value> OidcClient::verify_id_token(const Value& tokens) const {
  EZ_ASSIGN(const std::string url, url_in(metadata_, "jwks_uri"));
  EZ_ASSIGN(const Value published, get(url));
  const auto keys = security::parse_jwk_set(published);
  if (!keys.ok()) return failed("publishes no keys: " + keys.error().message());
  auto claims =
      security::verify_jwt(tokens.string_or("id_token", ""), *keys,
                           {provider_.issuer, provider_.client_id, clock_.now_ms(), provider_.clock_skew_ms});
  if (!claims.ok()) return refused("ID token: " + claims.error().message());
  const bool names_party = claims->find("azp") != nullptr || claim_texts(*claims, "aud").size() > 1;
  if (names_party && claims->string_or("azp", "") != provider_.client_id)
    return refused("the ID token was given to another client (azp)");
  return claims;
}

Result<Vouched> OidcClient::complete(const Value& tokens, Value claims, bool had_groups) const {
  GroupEvidence evidence{claims, {}, tokens.string_or("access_token", ""), had_groups};
  Vouched vouched;
  vouched.second_factor_ms = second_factor_time(provider_, claims, clock_.now_ms());
  vouched.refresh_token = tokens.string_or("refresh_token", "");
  auto groups = groups_of(provider_, evidence);
  const bool told = claims.find("email") != nullptr && groups.ok() && !groups->empty();
  if (!told && metadata_.find("userinfo_endpoint") != nullptr) {
    EZ_ASSIGN(const std::string url, url_in(metadata_, "userinfo_endpoint"));
    const http::HeaderList bearer{
        {"Authorization", "Bearer " + std::string(tokens.string_or("access_token", ""))}};
    EZ_ASSIGN(const Value more, get(url, bearer));
    if (more.string_or("sub", "") != claims.string_or("sub", ""))
      return refused("its UserInfo is about somebody else (sub)");
    // What was said of one address says nothing of another.
    if (more.find("email") != nullptr && more.string_or("email", "") != claims.string_or("email", ""))
      claims.set("email_verified", false);
    for (const auto& [name, value] : more.as_map()) claims.set(name, value);
    evidence.user_info = more;
    groups = groups_of(provider_, evidence);
  }
  EZ_ASSIGN(vouched.profile, profile_of(provider_, claims));
  if (groups.ok()) {
    vouched.profile.groups = *groups;
  } else {
    vouched.groups_known = groups.error();
  }
  return vouched;
}

Result<Vouched> OidcClient::identify(const Value& tokens, std::string_view nonce) const {
  EZ_ASSIGN(Value claims, verify_id_token(tokens));
  if (claims.string_or("nonce", "") != nonce) return refused("the ID token is of another sign-in (nonce)");
  return complete(tokens, std::move(claims), false);
}

Result<Vouched> OidcClient::identify_again(const Value& tokens, const Profile& known) const {
  const bool had_groups = !known.groups.empty();
  if (tokens.find("id_token") == nullptr)
    return complete(tokens, Value::Map{{"sub", known.subject}}, had_groups);
  EZ_ASSIGN(Value claims, verify_id_token(tokens));
  if (claims.string_or("sub", "") != known.subject)
    return refused("the ID token is about somebody else (sub)");
  return complete(tokens, std::move(claims), had_groups);
}

}  // namespace ez::identity
