// Runs steps of a project on a commit, all in one clean workspace. Tracked files that a step rewrites are put
// back before the next one. What a step said of a tree serves for the rest of the run.
//
// Threads: any number at once.
#pragma once

#include "checks/plan/step_plan.h"
#include "checks/run/verdict_cache.h"
#include "git/workspace/git_diff.h"

namespace ez::agents::checks {

struct StepTree {
  std::string commit;
  std::string staged_from;            // the HEAD that hooks see
  std::vector<Change> restaged = {};  // hooks see these files as staged too, with no line changed
};

struct StepRun {
  int status = 0;
  std::string output;
  bool is_cut = false;
  std::string stopped;                          // why it did not run to its end
  std::map<std::string, std::string> rewrites;  // diffs by path
  std::shared_ptr<VerdictSlot> slot;            // that remembers it; null: none
};

using StepRuns = std::map<std::size_t, StepRun>;  // by place in the plan

// Has all that are `wanted`. The errors are those of the machine, the job's time and its cancellation.
[[nodiscard]] Result<StepRuns> run_steps(const Job& job, const Git& git, const StepPlan& plan,
                                         const std::set<std::size_t>& wanted, const StepTree& tree);

}  // namespace ez::agents::checks
