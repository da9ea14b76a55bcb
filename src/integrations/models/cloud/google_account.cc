#include "models/cloud/google_account.h"

#include "base/ascii.h"
#include "base/base64.h"
#include "base/json.h"
#include "base/rfc3339.h"
#include "base/value_members.h"
#include "models/cloud/token_client.h"
#include "security/crypto/key.h"
#include "security/jose/jws.h"

namespace ez::models {
namespace {

constexpr char kGoogleScope[] = "https://www.googleapis.com/auth/cloud-platform";
constexpr char kImpersonationUrl[] = "service_account_impersonation_url";

std::string google_text(const Value& object, std::string_view name) {
  return std::string(object.string_or(name, ""));
}

std::string google_token_url(const Value& file) {
  if (google_text(file, "type") == "external_account")
    return std::string(file.string_or("token_url", "https://sts.googleapis.com/v1/token"));
  return std::string(file.string_or("token_uri", "https://oauth2.googleapis.com/token"));
}

bool may_carry_tokens(const std::string& url) {
  return url.starts_with("https://") ||
         (url.starts_with("http://127.0.0.1:") && url.find('@') >= url.find('/', 7));
}

// These two say what is wrong with a file; empty when nothing is.
std::string fault_of_external_account(const Value& file) {
  if (google_text(file, "audience").empty() || google_text(file, "subject_token_type").empty())
    return "an external_account needs audience and subject_token_type";
  const Value& source = member_at(file, "credential_source");
  const Value& format = member_at(source, "format");
  if (source.find("environment_id") != nullptr)
    return "its credential_source needs a metadata service, which ez does not call";
  if (google_text(source, "file").empty() && google_text(source, "url").empty())
    return "its credential_source must be a file or a url";
  const std::string_view type = format.string_or("type", "text");
  if (type != "text" && (type != "json" || google_text(format, "subject_token_field_name").empty()))
    return "the format of its credential_source must be text, or json with subject_token_field_name";
  return {};
}

std::string fault_of_google_file(const Value& file) {
  const std::string type = google_text(file, "type"), impersonation = google_text(file, kImpersonationUrl);
  if (!may_carry_tokens(google_token_url(file)) ||
      (!impersonation.empty() && !may_carry_tokens(impersonation)))
    return "it names a token service that is not https";
  if (type == "service_account") {
    const auto key = security::Key::from_pem(google_text(file, "private_key"));
    const bool whole = key.ok() && key->is_private() && !google_text(file, "client_email").empty();
    return whole ? "" : "it has no private_key that can be read, or no client_email";
  }
  if (type == "authorized_user")
    return google_text(file, "refresh_token").empty() ? "it has no refresh_token" : "";
  if (type == "external_account") return fault_of_external_account(file);
  if (type != "impersonated_service_account")
    return "its type must be service_account, authorized_user, external_account or "
           "impersonated_service_account";
  if (impersonation.empty()) return std::string("it has no ") + kImpersonationUrl;
  return fault_of_google_file(member_at(file, "source_credentials"));
}

Result<std::string> read_google_file(const std::string& path) {
  EZ_ASSIGN(std::string text, read_credential_text(path));
  const auto file = parse_json(text);
  const std::string fault = file.ok() ? fault_of_google_file(*file) : "it is not JSON";
  if (!fault.empty()) return Error(Code::InvalidArgument, path + ": " + fault);
  return text;
}

// RFC 7523: a statement that the account's key has signed.
Result<http::WebRequest> service_account_request(const Value& file) {
  EZ_ASSIGN(const security::Key key, security::Key::from_pem(google_text(file, "private_key")));
  const std::int64_t now_s = system_clock().now_ms() / 1'000;
  const Value claims(Value::Map{{"iss", google_text(file, "client_email")},
                                {"scope", kGoogleScope},
                                {"aud", google_token_url(file)},
                                {"iat", now_s},
                                {"exp", now_s + 3'600}});
  EZ_ASSIGN(const std::string assertion,
            security::sign_jws(to_json(claims), {key}, security::SignatureAlgorithm::kRs256,
                               Value::Map{{"typ", "JWT"}, {"kid", google_text(file, "private_key_id")}}));
  return post_form(google_token_url(file),
                   {{"grant_type", "urn:ietf:params:oauth:grant-type:jwt-bearer"}, {"assertion", assertion}});
}

Result<std::string> content_of_source(TokenClient& client, const Value& source) {
  if (const std::string file = google_text(source, "file"); !file.empty()) return client.token_file(file);
  http::WebRequest request;
  request.method = "GET";
  request.url = google_text(source, "url");
  if (const Value& headers = member_at(source, "headers"); headers.is_map()) {
    for (const auto& [name, value] : headers.as_map()) {
      if (!is_header_word(name) || !value.is_string() ||
          value.as_string().find_first_of("\r\n") != std::string::npos)
        return sign_in_error("the headers of credential_source must be texts of one line");
      request.headers.emplace_back(name, value.as_string());
    }
  }
  return client.send("the url of credential_source", std::move(request));
}

// RFC 8693: Google's token in exchange for that of another identity provider.
Result<http::WebRequest> exchange_request(TokenClient& client, const Value& file) {
  const Value& source = member_at(file, "credential_source");
  const Value& format = member_at(source, "format");
  EZ_ASSIGN(const std::string content, content_of_source(client, source));
  std::string subject(strip(content));
  if (google_text(format, "type") == "json") {
    const auto json = parse_json(content);
    subject = json.ok() ? google_text(*json, google_text(format, "subject_token_field_name")) : "";
  }
  if (subject.empty()) return sign_in_error("credential_source gave no token in the format that it names");
  client.hide(subject);
  TokenForm form{{"grant_type", "urn:ietf:params:oauth:grant-type:token-exchange"},
                 {"requested_token_type", "urn:ietf:params:oauth:token-type:access_token"},
                 {"audience", google_text(file, "audience")},
                 {"scope", kGoogleScope},
                 {"subject_token_type", google_text(file, "subject_token_type")},
                 {"subject_token", subject}};
  const std::string id = google_text(file, "client_id"),
                    billed = google_text(file, "workforce_pool_user_project");
  if (id.empty() && !billed.empty())
    form.emplace_back("options", to_json(Value::Map{{"userProject", billed}}));
  http::WebRequest request = post_form(google_token_url(file), form);
  if (!id.empty())
    request.headers.emplace_back("Authorization",
                                 "Basic " + to_base64(id + ":" + google_text(file, "client_secret")));
  return request;
}

Result<http::WebRequest> google_token_request(TokenClient& client, const Value& file) {
  for (const char* name : {"client_secret", "refresh_token"}) client.hide(google_text(file, name));
  if (google_text(file, "type") == "service_account") return service_account_request(file);
  if (google_text(file, "type") == "external_account") return exchange_request(client, file);
  TokenForm form{{"grant_type", "refresh_token"}};
  for (const char* name : {"client_id", "client_secret", "refresh_token"})
    form.emplace_back(name, google_text(file, name));
  return post_form(google_token_url(file), form);
}

Result<CloudKey> impersonate(TokenClient& client, const Value& file, const CloudKey& caller) {
  const std::int64_t seconds =
      member_at(file, "service_account_impersonation").int_or("token_lifetime_seconds", 3'600);
  Value scopes;
  scopes.push(Value(kGoogleScope));
  Value body(Value::Map{{"scope", scopes}, {"lifetime", std::to_string(seconds) + "s"}});
  if (const Value* delegates = file.find("delegates")) body.set("delegates", *delegates);
  http::WebRequest request;
  request.url = google_text(file, kImpersonationUrl);
  request.headers.emplace_back("Authorization", "Bearer " + caller.token);
  request.body = to_json(body);
  EZ_ASSIGN(const std::string answer, client.send("Google IAM", std::move(request)));
  const auto json = parse_json(answer);
  const auto expires_ms = json.ok() ? parse_rfc3339(google_text(*json, "expireTime")) : std::nullopt;
  if (!expires_ms || !is_header_word(google_text(*json, "accessToken")))
    return sign_in_error("Google IAM answered without accessToken and expireTime");
  return CloudKey{{}, google_text(*json, "accessToken"), *expires_ms};
}

Result<CloudKey> google_token(TokenClient& client, const Value& file) {
  CloudKey key;
  if (google_text(file, "type") == "impersonated_service_account") {
    EZ_ASSIGN(key, google_token(client, member_at(file, "source_credentials")));
  } else {
    EZ_ASSIGN(http::WebRequest request, google_token_request(client, file));
    EZ_ASSIGN(key, client.access_token("Google's token service", std::move(request)));
  }
  if (google_text(file, kImpersonationUrl).empty()) return key;
  return impersonate(client, file, key);
}

}  // namespace

std::string google_default_file(const CloudVariables& settings) {
  if (std::string named = settings("GOOGLE_APPLICATION_CREDENTIALS"); !named.empty()) return named;
  return settings("HOME") + "/.config/gcloud/application_default_credentials.json";
}

Result<GoogleAccount> open_google_account(const std::string& path) {
  EZ_ASSIGN(const Credential text, Credential::open(path, read_google_file));
  EZ_ASSIGN(const Value first, parse_json(text.value()));
  const auto fetch = [text](TokenClient& client) -> Result<CloudKey> {
    EZ_ASSIGN(const Value file, parse_json(text.value()));
    return google_token(client, file);
  };
  return GoogleAccount{{fetch, [text] { return text.value(); }},
                       std::string(first.string_or("project_id", first.string_or("quota_project_id", "")))};
}

}  // namespace ez::models
