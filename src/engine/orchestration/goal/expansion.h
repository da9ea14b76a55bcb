// The workflow that a goal's run has: one task for each step. The registered workflow has a single task,
// whose prompt is the description and whose settings (sandbox, secrets, environment, limits) all others get.
// Pure.
#pragma once

#include "orchestration/file/definition.h"
#include "orchestration/goal/goal.h"

namespace ez::orchestration::goals {

// Errors: SNAPSHOT_DAMAGED, for a goal that no edits can have made.
[[nodiscard]] Result<Workflow> expand(const Workflow& registered, const Goal& goal);

}  // namespace ez::orchestration::goals
