// Tries what a forge's token may do, and changes nothing. Calls block.
//
// Most tokens cannot list their rights. So a write is tried with a request that lacks its required fields:
// a forge answers 400 or 422 if the token may write, and 401, 403 or 404 if it may not.
#pragma once

#include "forge/project.h"
#include "teamwork/setup/findings.h"

namespace ez::teamwork {

struct RightsNeeded {
  bool writers = false;          // a trigger has no `allow`
  std::optional<bool> issues{};  // empty: if the repository has them
};

// The login. FORGE_REFUSED or FORGE_UNREACHABLE, with advice on the setup.
[[nodiscard]] Result<std::string> try_sign_in(forge::Connection& connection);
// False: the repository cannot be read at all.
bool try_rights(forge::Project& project, const RightsNeeded& needed, Findings& findings);

}  // namespace ez::teamwork
