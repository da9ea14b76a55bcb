// A workflow of GitHub Actions as one of ez (docs/sdk/clients.md). A step or job whose meaning
// would change is left out whole, and named. Pure.
#pragma once

#include <string>
#include <vector>

#include "base/result.h"

namespace ez::orchestration {

struct ImportedActions {
  std::string workflow;                // valid YAML of ez; empty: no job could be taken
  std::vector<std::string> not_taken;  // "line 12: …"
  std::vector<std::string> notes;      // of settings that concern GitHub alone
};

// Errors: WORKFLOW_INVALID, WORKFLOW_TOO_LARGE.
[[nodiscard]] Result<ImportedActions> import_github_actions(std::string_view source);

}  // namespace ez::orchestration
