// A check on a merge commit, in a workplace of its own, with what earlier checks of the run have built.
//
// Threads: any number at once.
#pragma once

#include "checks/run_check.h"

namespace ez::agents::checks {

struct MergedCheck {
  CheckRun run;
  std::chrono::milliseconds took{0};  // by the script, when it ran
  bool cached = false;                // it has passed on this tree before, and did not run now
  // Its environment was made from another tree, whose setup may have read something that differs: the final
  // check will not rely on this verdict.
  bool provisional = false;
};

[[nodiscard]] MergedCheck check_merged(const Job& job, const std::string& commit, const std::string& script);

// Whether this worker has seen a check of the job's repository fail and then pass on one tree.
[[nodiscard]] bool has_been_flaky(const Job& job);
void note_flaky(const Job& job);

}  // namespace ez::agents::checks
