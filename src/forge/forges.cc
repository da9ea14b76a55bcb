#include "forge/forges.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/foreign_json.h"
#include "security/crypto/primitives.h"
#include "security/token_file.h"

namespace ez::forge {
namespace {

std::string webhook_signature(ForgeType type, const std::string& secret, std::string_view body) {
  if (type == ForgeType::kGitLab) return secret;
  constexpr std::string_view kDigits = "0123456789abcdef";
  std::string out = "sha256=";
  for (const unsigned char byte : security::hmac_sha256(secret, body))
    out += {kDigits[byte >> 4], kDigits[byte & 15]};
  return out;
}

}  // namespace

Forges::Forges(std::vector<ForgeSettings> settings, const http::AddressGuard& outbound,
               const Cancellation& stop) {
  for (ForgeSettings& forge : settings)
    connections_.push_back(std::make_unique<Connection>(std::move(forge), outbound, stop));
}

Result<std::unique_ptr<Project>> Forges::project(const std::string& name_space,
                                                 std::string_view address) const {
  for (const auto& connection : connections_) {
    const ForgeSettings& forge = connection->settings();
    const std::string name = repository_on(forge, address);
    if (name.empty() || !matches_any(forge.namespaces, name_space) || !matches_any(forge.repositories, name))
      continue;
    if (forge.type == ForgeType::kGitHub) return github_project(*connection, name);
    if (forge.type == ForgeType::kGitLab) return gitlab_project(*connection, name);
    return gitea_project(*connection, name);
  }
  // What stands before an @ may be a password.
  return Error(Code::ForgeUnknown, "the namespace " + name_space + " has no forge for " +
                                       std::string(address.substr(address.rfind('@') + 1, 200)) +
                                       ": give the server GITHUB_TOKEN or GITLAB_TOKEN, or a forges.yaml");
}

Result<std::string> Forges::read_webhook(std::string_view forge, std::string_view signature,
                                         std::string_view body) const {
  for (const auto& connection : connections_) {
    const ForgeSettings& settings = connection->settings();
    if (settings.name != forge) continue;
    const auto secret = settings.webhook_secret.read();
    if (!secret.ok() || !security::same_secret(signature, webhook_signature(settings.type, *secret, body)))
      break;
    EZ_ASSIGN(const Value event, parse_foreign_json(body));
    const bool gitlab = settings.type == ForgeType::kGitLab;
    return settings.url + "/" +
           text_at(event, gitlab ? "project.path_with_namespace" : "repository.full_name");
  }
  return Error(Code::Unauthenticated, "the webhook is not signed with the secret of that forge",
               "Give the forge the `webhook_secret` of forges.yaml.");
}

Result<bool> is_trusted(Project& project, const Person& person, const std::vector<std::string>& allowed) {
  if (allowed.empty()) return project.may_write(person);
  return std::ranges::any_of(allowed,
                             [&](const std::string& login) { return lower(login) == lower(person.login); });
}

}  // namespace ez::forge
