#include "serving/access_control.h"

#include <filesystem>

#include "security/audit/audit_log.h"
#include "security/policy/policy.h"

namespace ez::serving {

std::string security_file_path(const config::ServeOptions& options) {
  return options.security_file.empty() ? options.data + "/security.yaml" : options.security_file;
}

Result<security::SecurityFile> load_security_file(const config::ServeOptions& options) {
  std::error_code failed;
  if (!options.security_file.empty() && !std::filesystem::exists(options.security_file, failed))
    return Error(Code::SecurityConfigInvalid, options.security_file + ": there is no such file");
  return security::SecurityFile::load(security_file_path(options));
}

Result<AccessControl> start_access_control(const security::SecurityFile& file,
                                           const config::ServeOptions& options,
                                           security::AuditReplica* replica) {
  EZ_ASSIGN(const auto policy, security::Policy::read(file));
  security::Section section = file.section("audit");
  security::AuditOptions audit;
  audit.folder = section.path("folder").value_or(options.data + "/audit");
  audit.keep_ms = section.duration_ms("keep").value_or(audit.keep_ms);
  if (audit.keep_ms < 24 * 3'600'000) section.fail("keep", "must be a day at least, for example 90d");
  audit.archive = section.flag("archive").value_or(!section.has("keep"));
  audit.pack_after_ms = section.duration_ms("pack_after").value_or(audit.pack_after_ms);
  audit.replica = replica;
  const bool enabled = section.flag("enabled").value_or(true);
  const bool reads = section.flag("reads").value_or(false);
  const std::string key_file = section.path("key").value_or(options.data + "/audit.key");
  EZ_TRY(section.done());

  AccessControl access;
  if (enabled) {
    EZ_ASSIGN(const auto key, security::Key::load_or_create(key_file, security::KeyType::kEd25519));
    EZ_ASSIGN(access.audit_log, security::AuditLog::open(audit, key, system_clock()));
  }
  access.authorizer = std::make_shared<security::Authorizer>(
      policy, enabled ? *access.audit_log : security::no_audit(), system_clock(), reads);
  EZ_TRY(
      access.authorizer->apply(policy, {.principal = "ez", .reason = "ez " + options.version + " started"}));
  return access;
}

}  // namespace ez::serving
