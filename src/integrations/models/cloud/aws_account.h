// An account at AWS, found as its SDKs find one: a key in the environment, a web identity, or a profile with
// a key, a role or a `credential_process`. Metadata services are never asked.
#pragma once

#include <string>
#include <vector>

#include "base/credential.h"
#include "models/cloud/aws_profiles.h"
#include "models/cloud/credentials.h"

namespace ez::models {

class AwsAccount {
 public:
  // A `profile` that is named here comes before the environment. `secrets` reads the variables of a key.
  // Neither function is kept.
  AwsAccount(std::string profile, const CloudVariables& settings, const CloudVariables& secrets);

  [[nodiscard]] const std::string& profile() const { return profile_; }
  [[nodiscard]] bool uses_key_of_environment() const;
  // From the environment or the profile; may be empty.
  [[nodiscard]] std::string region() const;
  // The profile's `endpoint_url`; may be empty.
  [[nodiscard]] std::string endpoint() const { return profiles().setting(profile_, "endpoint_url"); }
  [[nodiscard]] AwsProfiles profiles() const { return {config_.value(), credentials_.value()}; }
  // Calls nothing yet. Roles are assumed in `sts_region`. UNAUTHENTICATED when there is no usable account.
  [[nodiscard]] Result<CloudSource> source(const std::string& sts_region) const;

 private:
  [[nodiscard]] Result<AwsSteps> steps() const;
  [[nodiscard]] Result<CloudKey> fetch(TokenClient& client, const std::string& sts_region) const;

  bool named_;
  std::string profile_, region_, sts_url_;
  AwsKey key_;
  AwsRole web_identity_;
  Credential config_, credentials_;
  std::vector<std::string> environment_;  // of a credential_process
};

// "amazonaws.com", or the domain of the region's own partition.
[[nodiscard]] std::string aws_domain(std::string_view region);

}  // namespace ez::models
