#include "security/permission.h"

#include <iterator>

#include "base/check.h"
#include "config/text.h"

namespace ez::security {
namespace {

constexpr std::string_view kPermissionNames[] = {
    "workflow.read", "workflow.write", "run.read",       "run.start",     "run.control",    "approval.decide",
    "agent.read",    "agent.register", "agent.work",     "artifact.read", "artifact.write", "metrics.read",
    "admin.read",    "admin.write",    "model.call",     "budget.raise",  "secret.list",    "secret.read",
    "secret.write",  "identity.read",  "identity.write", "audit.read",    "self",
};
static_assert(std::size(kPermissionNames) == kPermissionCount);
static_assert(kPermissionCount <= 8 * sizeof(PermissionSet));

// Agents are given the tasks of every namespace.
constexpr PermissionSet kServerWide = set_of(Permission::kAgentRegister) | set_of(Permission::kAgentWork) |
                                      set_of(Permission::kAdminRead) | set_of(Permission::kAdminWrite) |
                                      set_of(Permission::kIdentityRead) | set_of(Permission::kIdentityWrite) |
                                      set_of(Permission::kAuditRead);

}  // namespace

std::string_view permission_name(Permission permission) {
  const auto index = static_cast<std::size_t>(permission);
  EZ_CHECK(index < kPermissionCount, "a permission outside of the catalogue");
  return kPermissionNames[index];
}

std::optional<Permission> find_permission(std::string_view name) {
  for (std::size_t i = 0; i < kPermissionCount; ++i) {
    if (kPermissionNames[i] == name) return static_cast<Permission>(i);
  }
  return std::nullopt;
}

PermissionSet permissions_matching(std::string_view pattern) {
  const bool is_prefix = pattern == "*" || pattern.ends_with(".*");
  if (is_prefix) pattern.remove_suffix(1);
  PermissionSet found = 0;
  for (std::size_t i = 0; i < kPermissionCount; ++i) {
    if (is_prefix ? kPermissionNames[i].starts_with(pattern) : kPermissionNames[i] == pattern)
      found |= set_of(static_cast<Permission>(i));
  }
  return found;
}

bool is_server_wide(Permission permission) { return (kServerWide & set_of(permission)) != 0; }

std::optional<Grant> parse_grant(std::string_view text) {
  const std::size_t at = text.find('@');
  const std::string_view role = text.substr(0, at);
  const std::string_view name_space = at == std::string_view::npos ? "*" : text.substr(at + 1);
  if (!config::is_name(role) || (name_space != "*" && !config::is_name(name_space))) return std::nullopt;
  return Grant{std::string(role), std::string(name_space)};
}

std::string grant_text(const Grant& grant) {
  return grant.name_space == "*" ? grant.role : grant.role + "@" + grant.name_space;
}

std::string_view principal_kind_name(PrincipalKind kind) {
  if (kind == PrincipalKind::kPerson) return "person";
  return kind == PrincipalKind::kAgent ? "agent" : "service";
}

}  // namespace ez::security
