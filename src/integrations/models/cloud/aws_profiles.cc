#include "models/cloud/aws_profiles.h"

#include "base/ascii.h"
#include "base/split.h"
#include "models/cloud/token_client.h"

namespace ez::models {
namespace {

constexpr int kMaxChainedRoles = 8;

Error unusable_profile(const std::string& profile, const std::string& why) {
  return sign_in_error("the AWS profile " + profile + " " + why);
}

}  // namespace

AwsProfiles::AwsProfiles(std::string_view config, std::string_view credentials) {
  read(config);
  read(credentials);
}

void AwsProfiles::read(std::string_view text) {
  decltype(profiles_) found;
  std::string section;
  std::size_t parent_indent = std::string_view::npos;  // of a line such as "s3 =", which nests others
  for (const std::string_view raw : split_ended<std::string_view>(text, '\n')) {
    const std::string_view line = strip(raw);
    if (line.empty() || line[0] == '#' || line[0] == ';') continue;
    const std::size_t indent = raw.find_first_not_of(" \t"), equals = line.find('=');
    if (line[0] == '[') {
      std::string_view name = strip(line.substr(1, line.find(']') - 1));
      if (name.starts_with("profile ")) name.remove_prefix(8);
      section = strip(name, " \t\"'");
      parent_indent = std::string_view::npos;
    } else if (equals != line.npos && indent <= parent_indent) {
      const std::string name = lower(strip(line.substr(0, equals)));
      std::string_view value = line.substr(equals + 1);
      if (name != "credential_process") value = value.substr(0, std::min(value.find(" #"), value.find(" ;")));
      found[section][name] = strip(value);
      parent_indent = strip(value).empty() ? indent : std::string_view::npos;
    }
  }
  for (auto& [name, settings] : found) {
    // The parts of a key come from one file.
    if (settings.contains("aws_access_key_id"))
      settings.insert({{"aws_secret_access_key", ""}, {"aws_session_token", ""}});
    settings.merge(profiles_[name]);
    profiles_[name] = std::move(settings);
  }
}

std::string AwsProfiles::setting(const std::string& profile, const std::string& name) const {
  const auto found = profiles_.find(profile);
  return found != profiles_.end() && found->second.contains(name) ? found->second.at(name) : "";
}

std::vector<std::string> AwsProfiles::token_files() const {
  std::vector<std::string> files;
  for (const auto& [name, settings] : profiles_) {
    if (const auto file = settings.find("web_identity_token_file"); file != settings.end())
      files.push_back(file->second);
  }
  return files;
}

Result<AwsSteps> AwsProfiles::steps(const std::string& profile, const AwsKey& of_environment,
                                    int depth) const {
  const auto of = [&](const char* name) { return setting(profile, name); };
  if (!profiles_.contains(profile)) return unusable_profile(profile, "does not exist");
  const AwsKey key{of("aws_access_key_id"), of("aws_secret_access_key"), of("aws_session_token")};
  const bool has_key = !key.id.empty() && !key.secret.empty();
  const bool names_source =
      !(of("source_profile") + of("credential_source") + of("web_identity_token_file")).empty();
  // A source profile's key comes before its role, so a profile can be its own source. Tools that ask for an
  // MFA code write the role's key into the role's profile.
  if (has_key && (depth > 0 || !of("mfa_serial").empty())) return AwsSteps{key};
  if (!of("role_arn").empty() && names_source) return role_steps(profile, of_environment, depth);
  if (has_key) return AwsSteps{key};
  if (!of("credential_process").empty()) return AwsSteps{{}, of("credential_process")};
  if (!(of("sso_session") + of("sso_start_url") + of("login_session")).empty()) {
    return unusable_profile(profile,
                            "needs the AWS CLI: use another profile with `credential_process = aws configure "
                            "export-credentials --format process --profile " +
                                profile + "`");
  }
  return unusable_profile(profile, "has no access key, credential_process, or role_arn with a source");
}

Result<AwsSteps> AwsProfiles::role_steps(const std::string& profile, const AwsKey& of_environment,
                                         int depth) const {
  const auto of = [&](const char* name) { return setting(profile, name); };
  if (depth >= kMaxChainedRoles) return unusable_profile(profile, "is in a loop of source_profile");
  if (!of("mfa_serial").empty())
    return unusable_profile(profile, "needs an MFA code, which a server cannot enter");
  AwsRole role{of("role_arn"), of("role_session_name"), of("web_identity_token_file"), of("external_id"),
               of("duration_seconds")};
  if (!role.token_file.empty()) return AwsSteps{{}, "", {role}};
  AwsSteps before{of_environment};
  if (!of("source_profile").empty()) {
    EZ_ASSIGN(before, steps(of("source_profile"), of_environment, depth + 1));
  } else if (of("credential_source") != "Environment") {
    return unusable_profile(profile, "needs a metadata service, which ez does not call");
  } else if (of_environment.id.empty() || of_environment.secret.empty()) {
    return unusable_profile(profile, "needs AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
  }
  before.roles.push_back(std::move(role));
  return before;
}

}  // namespace ez::models
