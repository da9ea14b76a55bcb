#include "app/access_control.h"

#include <filesystem>

#include "security/policy/policy.h"

namespace ez::app {

std::string security_file_path(const cli::ServeOptions& options) {
  return options.security_file.empty() ? options.data + "/security.yaml" : options.security_file;
}

Result<security::SecurityFile> load_security_file(const cli::ServeOptions& options) {
  std::error_code failed;
  if (!options.security_file.empty() && !std::filesystem::exists(options.security_file, failed))
    return Error(Code::SecurityConfigInvalid, options.security_file + ": there is no such file");
  return security::SecurityFile::load(security_file_path(options));
}

Result<AccessControl> start_access_control(const security::SecurityFile& file, const cli::ServeOptions&) {
  EZ_ASSIGN(const auto policy, security::Policy::read(file));
  AccessControl access;
  access.authorizer =
      std::make_shared<security::Authorizer>(policy, security::no_audit(), system_clock(), false);
  return access;
}

}  // namespace ez::app
