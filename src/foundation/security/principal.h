// Principal: who is calling. A value; made by an Authenticator, carried by every request.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/ids.h"

namespace ez::security {

enum class PrincipalKind : std::uint8_t { kPerson, kAgent, kService };

// The names of the roles that are built in. security.yaml may define more.
struct Role {
  static constexpr const char* kAdmin = "admin";
  static constexpr const char* kMaintainer = "maintainer";
  static constexpr const char* kOperator = "operator";
  static constexpr const char* kViewer = "viewer";
  static constexpr const char* kAuditor = "auditor";
  static constexpr const char* kAgent = "agent";
  static constexpr const char* kTask = "task";  // the holder of a lease's key (lease_keys.h)
};

// A role in one namespace, or in all of them ("*"). A role that the policy does not know gives nothing.
struct Grant {
  std::string role = Role::kViewer;
  std::string name_space = "*";
  friend bool operator==(const Grant&, const Grant&) = default;
};

struct Principal {
  std::string id;  // the person or service, whatever it came with: "user:ada", "service:ci", "token:local"
  PrincipalKind kind = PrincipalKind::kPerson;
  std::vector<Grant> roles;
  RunId run{};  // of a lease's key, like the lease itself; otherwise invalid
  Fence lease{};
  std::string name{};                 // for people to read; may be empty
  std::vector<std::string> groups{};  // as its identity provider says
  std::vector<std::string> scopes{};  // "run.read", "run.*": it may do no more than these; empty: no limit
  std::string credential{};           // the id of the key, session or certificate; never a secret
  std::int64_t second_factor_ms = 0;  // when it last showed one, by the wall clock; 0: never
  std::string client{};               // the MCP client that acts for it (calling_agent.h); empty: none
};

}  // namespace ez::security
