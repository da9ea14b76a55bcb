#include "identity/oidc_client.h"

#include "base/base64.h"
#include "base/json.h"
#include "base/split.h"
#include "http/url.h"
#include "identity/issuers.h"
#include "identity/oidc_claims.h"
#include "identity/oidc_groups.h"
#include "security/crypto/primitives.h"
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

// The provider's words, short and without control characters.
std::string quoted_member(const Value& answer, std::string_view name) {
  return to_json(answer.string_or(name, "").substr(0, 200));
}

// Entra ID publishes the keys of all tenants together, and each says which issuer may use it.
Value keys_of_tenant(const Value& published, const std::string& issuer, std::string_view tenant) {
  const Value* keys = published.find("keys");
  if (keys == nullptr || !keys->is_list()) return published;
  Value::List usable = keys->as_list();
  std::erase_if(usable, [&](const Value& key) {
    return issuer_of_tenant(key.string_or("issuer", issuer), tenant) != issuer;
  });
  return Value::Map{{"keys", usable}};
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
  if (!provider_.client_secret.empty()) {
    EZ_ASSIGN(const std::string secret, provider_.client_secret.read());
    constexpr std::string_view kMethods = "token_endpoint_auth_methods_supported";
    if (metadata_.find(kMethods) == nullptr || claim_has(metadata_, kMethods, "client_secret_basic")) {
      const std::string pair = http::percent_encode(provider_.client_id) + ":" + http::percent_encode(secret);
      request.headers.emplace_back("Authorization", "Basic " + to_base64(pair));
      // Okta takes it for a second credential. The device grant keeps it, since some providers need it there.
      if (form.contains("code") || form.contains("refresh_token")) form.erase("client_id");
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
  if (error == "invalid_grant" || error == "access_denied" || error == "expired_token" ||
      error == "interaction_required")
    return refused(said);
  if (error == "invalid_client" || error == "unauthorized_client")
    return failed("does not accept client_id and client_secret_file for this: " + said);
  return failed("says " + said);
}

Status OidcClient::discover() {
  std::string base = provider_.issuer;
  if (base.ends_with('/')) base.pop_back();
  EZ_ASSIGN(metadata_, get(base + "/.well-known/openid-configuration"));
  if (same_issuer(metadata_.string_or("issuer", ""), issuer_of_tenant(provider_.issuer, kAnyTenant)))
    return {};
  return failed("calls itself " + quoted_member(metadata_, "issuer") +
                ", and `issuer` has to be exactly that");
}

Form OidcClient::authorization(const std::string& verifier, bool step_up) const {
  std::vector<std::string> scopes = provider_.scopes;
  // Google and Cognito refuse the whole request for it, and give refresh tokens without it.
  if (metadata_.find("scopes_supported") != nullptr &&
      !claim_has(metadata_, "scopes_supported", "offline_access"))
    std::erase(scopes, "offline_access");
  Form form{{"client_id", provider_.client_id},
            {"scope", join_texts(scopes, " ")},
            {"code_challenge", to_base64url(security::sha256(verifier))},
            {"code_challenge_method", "S256"}};
  if (step_up) {
    form.emplace("prompt", "login");
    form.emplace("max_age", "1");  // obliges it to tell "auth_time"; some drop a 0 in the device flow
    if (!provider_.mfa_acr.empty()) form.emplace("acr_values", join_texts(provider_.mfa_acr, " "));
  }
  return form;
}

Result<std::string> OidcClient::authorization_url(Form form, bool offline) const {
  EZ_ASSIGN(const std::string url, url_in(metadata_, "authorization_endpoint"));
  form.emplace("response_type", "code");
  if (offline && provider_.type == ProviderType::kGoogle) {
    form.emplace("access_type", "offline");
    form.emplace("prompt", "consent");  // otherwise only a person's first sign-in gets a refresh token
  }
  return url + (url.find('?') == std::string::npos ? '?' : '&') + form_text(form);
}

Result<Value> OidcClient::authorize_device(Form form) const {
  // Entra ID would hand out a code, and refuse the client only after the person has entered it.
  if (provider_.type == ProviderType::kEntra && !provider_.client_secret.empty())
    return failed("has the device grant for public clients only");
  EZ_ASSIGN(Value answer, post("device_authorization_endpoint", std::move(form)));
  if (answer.find("verification_uri") == nullptr)  // Google has another name for it
    answer.set("verification_uri", std::string(answer.string_or("verification_url", "")));
  EZ_TRY(url_in(answer, "verification_uri"));
  if (answer.find("verification_uri_complete") != nullptr)
    EZ_TRY(url_in(answer, "verification_uri_complete"));
  if (answer.string_or("device_code", "").empty()) return failed("gives no device_code");
  return answer;
}

Status OidcClient::check_issuer(const std::string& issuer) const {
  if (provider_.trusts(issuer) ||
      (issuer.empty() && !metadata_.bool_or("authorization_response_iss_parameter_supported", false)))
    return {};
  return refused("the code comes from another issuer");
}

Result<std::string> OidcClient::expected_issuer(const Value& unverified) const {
  std::string issuer(metadata_.string_or("issuer", ""));
  if (is_multi_tenant(issuer)) {
    issuer = issuer_of_tenant(issuer, unverified.string_or("tid", ""));
    if (!provider_.trusts(issuer))
      return refused("no rule names your tenant " + quoted_member(unverified, "tid"));
  } else if (provider_.type == ProviderType::kGoogle) {
    std::string without_scheme = issuer.substr(issuer.find("://") + 3);
    if (unverified.string_or("iss", "") == without_scheme) return without_scheme;
  }
  return issuer;
}

Result<Value> OidcClient::verify_id_token(const Value& tokens) const {
  const std::string_view token = tokens.string_or("id_token", "");
  const auto unverified = security::unverified_claims(token);
  if (!unverified.ok()) return refused("ID token: " + unverified.error().message());
  EZ_ASSIGN(const std::string issuer, expected_issuer(*unverified));
  EZ_ASSIGN(const std::string url, url_in(metadata_, "jwks_uri"));
  EZ_ASSIGN(Value published, get(url));
  if (is_multi_tenant(provider_.issuer))
    published = keys_of_tenant(published, issuer, unverified->string_or("tid", ""));
  const auto keys = security::parse_jwk_set(published);
  if (!keys.ok()) return failed("publishes no keys: " + keys.error().message());
  auto claims = security::verify_jwt(token, *keys,
                                     {issuer, provider_.client_id, clock_.now_ms(), provider_.clock_skew_ms});
  if (!claims.ok()) return refused("ID token: " + claims.error().message());
  const bool names_party = claims->find("azp") != nullptr || claim_texts(*claims, "aud").size() > 1;
  if (names_party && claims->string_or("azp", "") != provider_.client_id)
    return refused("the ID token was given to another client (azp)");
  return claims;
}

Result<Vouched> OidcClient::complete(const Value& tokens, const Value& claims, bool had_groups) const {
  GroupEvidence evidence{claims, {}, tokens.string_or("access_token", ""), had_groups};
  Vouched vouched;
  vouched.second_factor_ms = second_factor_time(provider_, claims, clock_.now_ms());
  vouched.refresh_token = tokens.string_or("refresh_token", "");
  auto groups = groups_of(provider_, evidence);
  EZ_ASSIGN(vouched.profile, profile_of(provider_, claims, {}));
  // Okta has email_verified only in UserInfo. Entra ID's is at another host, and adds nothing to an ID token.
  const bool told = provider_.type == ProviderType::kEntra
                        ? tokens.find("id_token") != nullptr
                        : !vouched.profile.email.empty() && groups.ok() && !groups->empty();
  if (!told && metadata_.find("userinfo_endpoint") != nullptr) {
    EZ_ASSIGN(const std::string url, url_in(metadata_, "userinfo_endpoint"));
    const http::HeaderList bearer{
        {"Authorization", "Bearer " + std::string(tokens.string_or("access_token", ""))}};
    EZ_ASSIGN(const Value more, get(url, bearer));
    if (more.string_or("sub", "") != claims.string_or("sub", ""))
      return refused("its UserInfo is about somebody else (sub)");
    EZ_ASSIGN(vouched.profile, profile_of(provider_, claims, more));
    evidence.user_info = more;
    groups = groups_of(provider_, evidence);
  }
  if (groups.ok()) {
    vouched.profile.groups = *groups;
  } else {
    vouched.groups_known = groups.error();
  }
  return vouched;
}

Result<Vouched> OidcClient::identify(const Value& tokens, std::string_view nonce) const {
  EZ_ASSIGN(const Value claims, verify_id_token(tokens));
  if (claims.string_or("nonce", "") != nonce) return refused("the ID token is of another sign-in (nonce)");
  return complete(tokens, claims, false);
}

Result<Vouched> OidcClient::identify_again(const Value& tokens, const Profile& known) const {
  const bool had_groups = !known.groups.empty();
  if (tokens.find("id_token") == nullptr)
    return complete(tokens, Value::Map{{"iss", known.issuer}, {"sub", known.subject}}, had_groups);
  EZ_ASSIGN(const Value claims, verify_id_token(tokens));
  if (claims.string_or("sub", "") != known.subject)
    return refused("the ID token is about somebody else (sub)");
  if (is_multi_tenant(provider_.issuer) && claims.string_or("iss", "") != known.issuer)
    return refused("the ID token is of another tenant (iss)");
  return complete(tokens, claims, had_groups);
}

}  // namespace ez::identity
