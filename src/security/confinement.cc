#include "security/confinement.h"

#include <algorithm>
#include <filesystem>

namespace ez::security {

Status confine_repository(const std::string& path, const std::vector<std::string>& roots) {
  if (roots.empty()) return {};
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

}  // namespace ez::security
