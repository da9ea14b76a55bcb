// The profiles in AWS's `config` and `credentials` files, and the steps that lead from one to a key. Pure.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "models/cloud/aws_signature.h"

namespace ez::models {

struct AwsRole {
  std::string arn;
  std::string session_name{};
  std::string token_file{};  // of a web identity; without it, the key of the step before signs
  std::string external_id{};
  std::string duration_seconds{};
};

struct AwsSteps {
  AwsKey key{};
  std::string process{};         // prints the first key, in place of `key`
  std::vector<AwsRole> roles{};  // assumed in this order
};

class AwsProfiles {
 public:
  AwsProfiles(std::string_view config, std::string_view credentials);

  // Empty when the profile lacks it.
  [[nodiscard]] std::string setting(const std::string& profile, const std::string& name) const;
  // `of_environment` serves `credential_source = Environment`. UNAUTHENTICATED says what is missing.
  [[nodiscard]] Result<AwsSteps> steps(const std::string& profile, const AwsKey& of_environment,
                                       int depth = 0) const;
  // The web identity token files of all profiles.
  [[nodiscard]] std::vector<std::string> token_files() const;

 private:
  void read(std::string_view text);
  [[nodiscard]] Result<AwsSteps> role_steps(const std::string& profile, const AwsKey& of_environment,
                                            int depth) const;

  std::map<std::string, std::map<std::string, std::string>> profiles_;
};

}  // namespace ez::models
