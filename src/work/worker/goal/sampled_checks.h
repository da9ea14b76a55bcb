// The checks of other requirements at a merge of a goal: those that the item's `goal` lists.
//
// Threads: any number at once.
#pragma once

#include <set>

#include "checks/run/run_check.h"

namespace ez::agents {

struct SampledChecks {
  checks::CheckRun run;  // fails only by a check that passes without the changes
  Value evidence;        // the member `requirements` (docs/reference/worker-api.md)
};

// `before`: the commit without the changes. `conflicting`: the changes, as "r1/task", that they conflicted
// with.
[[nodiscard]] Result<SampledChecks> run_sampled_checks(const Job& job, const std::string& commit,
                                                       const std::string& before,
                                                       const std::set<std::string>& conflicting);

}  // namespace ez::agents
