#include "models/cloud/aws_account.h"

#include <re2/re2.h>
#include <unistd.h>

#include "base/ascii.h"
#include "base/json.h"
#include "base/rfc3339.h"
#include "models/cloud/token_client.h"
#include "sandbox/process.h"

namespace ez::models {
namespace {

std::string first_set(const std::string& first, const std::string& second) {
  return first.empty() ? second : first;
}

Credential aws_file(const CloudVariables& settings, const char* variable, const char* usual) {
  std::string path = first_set(settings(variable), usual);
  if (path.starts_with("~/")) path.replace(0, 1, settings("HOME"));
  return Credential::in_file(path, read_credential_text);
}

// STS and a credential_process use the same names for a key's fields.
Result<CloudKey> issued_key(const std::string& issuer, const std::function<std::string(const char*)>& field) {
  CloudKey key{{field("AccessKeyId"), field("SecretAccessKey"), field("SessionToken")}};
  if (key.aws.id.empty() || key.aws.secret.empty() || !is_header_word(key.aws.id + key.aws.session_token))
    return sign_in_error(issuer + " gave no usable AccessKeyId and SecretAccessKey");
  std::string expiration = field("Expiration");
  if (expiration.empty()) return key;
  // `date +%z` writes an offset without its colon.
  if (expiration.size() > 20 && expiration.find_last_of("+-") == expiration.size() - 5)
    expiration.insert(expiration.size() - 2, ":");
  const auto expires_ms = parse_rfc3339(expiration);
  if (!expires_ms) return sign_in_error(issuer + " gave an Expiration that is not like 2030-01-31T12:00:00Z");
  key.expires_ms = *expires_ms;
  return key;
}

// A list of what is passed on, since models.yaml may take a provider's key from a variable of any name.
bool is_for_credential_process(const std::string& name, const std::string& command) {
  static const RE2 usual(
      "PATH|HOME|USER|LOGNAME|SHELL|LANG|TZ|TMPDIR|(LC|XDG|SSL_CERT|DBUS)_.*|.*_CA_BUNDLE|(?i:(https?|all|no)"
      "_proxy)|"
      "AWS_.*");
  static const RE2 secret("KEY|TOKEN|SECRET");
  if (RE2::FullMatch(name, usual) && (name.ends_with("_FILE") || !RE2::PartialMatch(name, secret)))
    return true;
  return command.find(name) != std::string::npos &&
         RE2::PartialMatch(command, R"(\$\{?)" + RE2::QuoteMeta(name) + R"(\b)");
}

Result<CloudKey> key_of_process(const TokenClient& client, const std::string& command,
                                const std::vector<std::string>& environment) {
  agents::ProcessSpec spec;
  spec.argv = {"/bin/sh", "-c", command};
  for (const std::string& entry : environment) {
    if (is_for_credential_process(entry.substr(0, entry.find('=')), command))
      spec.environment.push_back(entry);
  }
  spec.directory = ".";
  spec.timeout = std::chrono::minutes(1);
  spec.max_output_bytes = 256 * 1024;
  EZ_ASSIGN(const agents::ProcessOutcome outcome, agents::run_process(spec, nullptr, &client.stop()));
  if (outcome.stopped) return sign_in_error("credential_process was stopped: " + outcome.stopped->message());
  if (!outcome.succeeded()) {
    return sign_in_error("credential_process exited with status " + std::to_string(outcome.exit_code),
                         std::string(strip(outcome.err).substr(0, 500)));
  }
  const auto json = parse_json(outcome.out);
  if (!json.ok() || json->int_or("Version", 0) != 1)
    return sign_in_error("credential_process did not print JSON with \"Version\": 1");
  return issued_key("credential_process",
                    [&](const char* name) { return std::string(json->string_or(name, "")); });
}

Result<CloudKey> assume_role(TokenClient& client, const AwsRole& role, const AwsKey& caller,
                             const std::string& url, const std::string& region) {
  const std::int64_t now_ms = system_clock().now_ms();
  const bool by_token = !role.token_file.empty();
  TokenForm form{{"Action", by_token ? "AssumeRoleWithWebIdentity" : "AssumeRole"},
                 {"Version", "2011-06-15"},
                 {"RoleArn", role.arn},
                 {"RoleSessionName", first_set(role.session_name, "ez-" + std::to_string(now_ms))},
                 {"DurationSeconds", role.duration_seconds}};
  if (by_token) {
    EZ_ASSIGN(std::string token, client.token_file(role.token_file));
    form.emplace_back("WebIdentityToken", std::move(token));
  } else {
    form.emplace_back("ExternalId", role.external_id);
  }
  http::WebRequest request = post_form(url, form);
  if (!by_token) {
    request.headers = sign_for_aws(caller, {region, "sts"}, request.method, url,
                                   {{"content-type", request.content_type}}, request.body, now_ms);
  }
  const std::string what = "AWS STS (" + role.arn + ")";
  EZ_ASSIGN(const std::string xml, client.send(what, std::move(request)));
  return issued_key(what, [&](const char* name) { return element_text(xml, name); });
}

}  // namespace

std::string aws_domain(std::string_view region) {
  if (region.starts_with("cn-")) return "amazonaws.com.cn";
  return region.starts_with("eusc-") ? "amazonaws.eu" : "amazonaws.com";
}

AwsAccount::AwsAccount(std::string profile, const CloudVariables& settings, const CloudVariables& secrets)
    : named_(!profile.empty()),
      profile_(named_ ? std::move(profile) : first_set(settings("AWS_PROFILE"), "default")),
      region_(first_set(settings("AWS_REGION"), settings("AWS_DEFAULT_REGION"))),
      sts_url_(first_set(settings("AWS_ENDPOINT_URL_STS"), settings("AWS_ENDPOINT_URL"))),
      key_{secrets("AWS_ACCESS_KEY_ID"), secrets("AWS_SECRET_ACCESS_KEY"), secrets("AWS_SESSION_TOKEN")},
      web_identity_{settings("AWS_ROLE_ARN"), settings("AWS_ROLE_SESSION_NAME"),
                    settings("AWS_WEB_IDENTITY_TOKEN_FILE")},
      config_(aws_file(settings, "AWS_CONFIG_FILE", "~/.aws/config")),
      credentials_(aws_file(settings, "AWS_SHARED_CREDENTIALS_FILE", "~/.aws/credentials")) {
  for (char** entry = environ; *entry != nullptr; ++entry) environment_.emplace_back(*entry);
}

bool AwsAccount::uses_key_of_environment() const {
  return !named_ && !key_.id.empty() && !key_.secret.empty() &&
         profiles().setting(profile_, "credential_source") != "Environment";
}

std::string AwsAccount::region() const { return first_set(region_, profiles().setting(profile_, "region")); }

Result<AwsSteps> AwsAccount::steps() const {
  if (uses_key_of_environment()) return AwsSteps{key_};
  const AwsProfiles known = profiles();
  if (named_ || web_identity_.token_file.empty() || !known.setting(profile_, "role_arn").empty())
    return known.steps(profile_, key_);
  if (web_identity_.arn.empty()) return sign_in_error("AWS_WEB_IDENTITY_TOKEN_FILE needs AWS_ROLE_ARN");
  return AwsSteps{{}, "", {web_identity_}};
}

Result<CloudKey> AwsAccount::fetch(TokenClient& client, const std::string& sts_region) const {
  EZ_ASSIGN(const AwsSteps way, steps());
  CloudKey key{way.key};
  if (!way.process.empty()) {
    EZ_ASSIGN(key, key_of_process(client, way.process, environment_));
  }
  std::string url = first_set(sts_url_, endpoint());
  if (url.empty()) url = "https://sts." + sts_region + "." + aws_domain(sts_region);
  if (url.find('/', url.find("//") + 2) == url.npos) url += '/';
  for (const AwsRole& role : way.roles) {
    client.hide(key);
    EZ_ASSIGN(key, assume_role(client, role, key.aws, url, sts_region));
  }
  return key;
}

Result<CloudSource> AwsAccount::source(const std::string& sts_region) const {
  EZ_TRY(steps());
  CloudSource made{
      [account = *this, sts_region](TokenClient& client) { return account.fetch(client, sts_region); }};
  if (!uses_key_of_environment())
    made.files = [config = config_, keys = credentials_] { return config.value() + keys.value(); };
  return made;
}

}  // namespace ez::models
