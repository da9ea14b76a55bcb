#include "cluster/objects/s3_account.h"

#include "base/environment_text.h"
#include "models/cloud/aws_account.h"
#include "models/cloud/google_account.h"

namespace ez::cluster {
namespace {

constexpr std::string_view kCloudStorage = "https://storage.googleapis.com";

Error no_s3_key(const Address& address, const std::string& why) {
  return Error(
      Code::InvalidArgument, "there is no key for " + address.shown() + ": " + why,
      "Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, write s3://KEY_ID@BUCKET?password_file=FILE, "
      "or use a role or a profile (docs/operate/configuration.md).");
}

Result<models::CloudSource> key_of_address(const Address& address) {
  if (address.password.empty()) return no_s3_key(address, "the address has a key id without a secret");
  const Credential& secret = address.password;
  const auto fetch = [id = address.user, secret](models::TokenClient&) {
    return models::CloudKey{{id, secret.value(), ""}};
  };
  return models::CloudSource{fetch, [secret] { return secret.value(); }};
}

}  // namespace

Result<S3Account> take_s3_account(Address& address) {
  const std::string profile = address.take("profile");
  std::string google_file = address.take("google_credentials_file");
  if (!address.user.empty() + !profile.empty() + !google_file.empty() > 1)
    return Error(Code::InvalidArgument, "give only one of a key, profile and google_credentials_file");
  const models::AwsAccount aws(profile, environment_text, environment_text);
  S3Account account;
  // A profile's region belongs to that profile's account.
  const bool own_key = !address.user.empty() || aws.uses_key_of_environment();
  account.region = address.take("region", own_key ? environment_text("AWS_REGION") : aws.region());
  if (account.region.empty()) account.region = "us-east-1";
  if (!is_plain_name(account.region, "-_"))
    return Error(Code::InvalidArgument, "the region is not the name of one");
  account.endpoint = address.take("endpoint", google_file.empty() ? "" : std::string(kCloudStorage));
  for (const char* name : {"AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"}) {
    if (account.endpoint.empty()) account.endpoint = environment_text(name);
  }
  if (account.endpoint.empty() && !own_key) account.endpoint = aws.endpoint();
  if (account.endpoint == kCloudStorage && !own_key && profile.empty() && google_file.empty())
    google_file = models::google_default_file(environment_text);
  account.google = !google_file.empty();
  if (account.google) {
    EZ_ASSIGN(models::GoogleAccount google, models::open_google_account(google_file));
    account.source = std::move(google.source);
  } else if (!address.user.empty()) {
    EZ_ASSIGN(account.source, key_of_address(address));
  } else {
    auto source = aws.source(account.region);
    if (!source.ok()) return no_s3_key(address, source.error().message());
    account.source = std::move(*source);
  }
  return account;
}

}  // namespace ez::cluster
