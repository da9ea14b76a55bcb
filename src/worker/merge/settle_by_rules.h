// Settling a conflict without a model, where that is safe (docs/workflows/conflicts.md).
//
// Threads: a plain function. The same problem gives the same tree on every worker.
#pragma once

#include "git/workspace/merge_problem.h"

namespace ez::agents {

// Nullopt: no rule settles all of it, or the result would lose a test of one side. The caller still has to
// run the checks of both sides. GIT_FAILED.
[[nodiscard]] Result<std::optional<Settlement>> settle_by_rules(const Git& git, const MergeProblem& problem);

}  // namespace ez::agents
