// The policy and the audit of a server, as security.yaml says.
#pragma once

#include <memory>
#include <string>

#include "config/options.h"
#include "security/authorizer.h"
#include "security/security_file.h"

namespace ez::security {
class AuditLog;
class AuditReplica;
}  // namespace ez::security

namespace ez::serving {

[[nodiscard]] std::string security_file_path(const config::ServeOptions& options);
// Errors: SECURITY_CONFIG_INVALID, also for a file that was named and is not there.
[[nodiscard]] Result<security::SecurityFile> load_security_file(const config::ServeOptions& options);

struct AccessControl {
  std::shared_ptr<security::AuditLog> audit_log;  // null: switched off
  std::shared_ptr<security::Authorizer> authorizer;
};
// The caller holds the lock of the data directory. Errors: SECURITY_CONFIG_INVALID, AUDIT_UNAVAILABLE.
// `replica`: null on a single server.
[[nodiscard]] Result<AccessControl> start_access_control(const security::SecurityFile& file,
                                                         const config::ServeOptions& options,
                                                         security::AuditReplica* replica);

}  // namespace ez::serving
