#include "security/confinement.h"

#include <algorithm>
#include <filesystem>

#include "config/repository_source.h"

namespace ez::security {
namespace {

constexpr std::string_view kAnyAddress;  // no path is empty

Status confine_address(const config::RepositorySource& source, const std::vector<std::string>& roots) {
  if (roots.front() == kAnyAddress) return {};
  for (const std::string& each : roots) {
    const auto root = config::parse_repository_source(each);
    if (root.ok() && source.is_within(*root)) return {};
  }
  return Error(Code::RepositoryInvalid, source.location + " is not among the addresses that runs may use",
               "Ask an administrator to add it to `limits.repositories` of security.yaml.");
}

Status confine_folder(const std::string& path, const std::vector<std::string>& roots) {
  std::error_code failed;
  const auto real = std::filesystem::canonical(path, failed);  // empty when it fails
  for (const std::string& each : roots) {
    const auto root = std::filesystem::canonical(each, failed);
    if (!failed && std::mismatch(root.begin(), root.end(), real.begin(), real.end()).first == root.end())
      return {};
  }
  return Error(
      Code::RepositoryInvalid,
      "'" + path.substr(0, 512) + "' is no repository in the folders that runs may use",
      "Use one below `limits.repositories` of security.yaml, or ask an administrator to add its folder.");
}

}  // namespace

bool is_account(const std::string& principal) {
  return principal.starts_with("user:") || principal.starts_with("service:");
}

std::vector<std::string> roots_for(const std::string& principal, const std::vector<std::string>& listed) {
  return listed.empty() && is_account(principal) ? std::vector{std::string(kAnyAddress)} : listed;
}

Status confine_repository(const std::string& path, const std::vector<std::string>& roots) {
  if (roots.empty()) return {};
  if (!config::is_mirrored(path)) return confine_folder(path, roots);
  EZ_ASSIGN(const auto sources, config::parse_repository_sources(path));
  for (const config::RepositorySource& source : sources)
    EZ_TRY(source.host.empty() ? confine_folder(source.path, roots) : confine_address(source, roots));
  return {};
}

}  // namespace ez::security
