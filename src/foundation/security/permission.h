// Permissions: a verb on a kind of thing. Every endpoint asks for one; the Authorizer says who has it.
// docs/security/authorization.md lists them; the text names are stable.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "security/principal.h"

namespace ez::security {

enum class Permission : std::uint8_t {
  kWorkflowRead,
  kWorkflowWrite,
  kRunRead,
  kRunStart,
  kRunControl,
  kApprovalDecide,
  kAgentRead,
  kAgentRegister,
  kAgentWork,
  kArtifactRead,
  kArtifactWrite,
  kMetricsRead,
  kAdminRead,
  kAdminWrite,
  kModelCall,
  kBudgetRaise,
  kSecretList,  // names and ages
  kSecretRead,  // values
  kSecretWrite,
  kIdentityRead,
  kIdentityWrite,
  kAuditRead,
  kSelf,  // one's own session and account: everybody but a task has it, whatever scopes and rules say
};
inline constexpr std::size_t kPermissionCount = 23;

using PermissionSet = std::uint32_t;
[[nodiscard]] constexpr PermissionSet set_of(Permission permission) {
  return PermissionSet{1} << static_cast<unsigned>(permission);
}

// "run.start" and the like.
[[nodiscard]] std::string_view permission_name(Permission permission);
[[nodiscard]] std::optional<Permission> find_permission(std::string_view name);
// What "run.start", "run.*" or "*" stands for; 0 when it names nothing.
[[nodiscard]] PermissionSet permissions_matching(std::string_view pattern);
// It concerns all namespaces at once, so only a role in "*" gives it.
[[nodiscard]] bool is_server_wide(Permission permission);

// "operator@team-a", and "operator" for all namespaces. Nothing when role or namespace is no name.
[[nodiscard]] std::optional<Grant> parse_grant(std::string_view text);
[[nodiscard]] std::string grant_text(const Grant& grant);

// "person", "agent", "service".
[[nodiscard]] std::string_view principal_kind_name(PrincipalKind kind);

}  // namespace ez::security
