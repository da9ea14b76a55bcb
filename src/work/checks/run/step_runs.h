// Runs steps of a project on a commit, all in one clean workspace. Tracked files that a step rewrites are put
// back before the next one. A stored result stands for a step only where no later one has to run.
//
// Threads: any number at once.
#pragma once

#include "checks/compare/runs.h"
#include "checks/plan/step_plan.h"
#include "git/workspace/git_diff.h"
#include "workplace/job/job.h"

namespace ez::agents::checks {

// Has all that are `wanted`. The errors are those of the machine, the job's time and its cancellation.
[[nodiscard]] Result<StepRuns> run_steps(const Job& job, const Git& git, const StepPlan& plan,
                                         const std::set<std::size_t>& wanted, const StepTree& tree);

}  // namespace ez::agents::checks
