// A check on a merge commit, in a workplace of its own, with the build outputs of a landed tree. Where it has
// passed on the same tree before, nothing runs and no workspace is made.
//
// Threads: any number at once.
#pragma once

#include "checks/verdict_cache.h"

namespace ez::agents::checks {

struct MergedCheck {
  CheckRun run;
  std::chrono::milliseconds took{0};  // by the script, when it ran
  bool cached = false;                // it has passed on this tree before, and did not run now
  // Its environment was made from another tree, whose setup may have read something that differs: the final
  // check will not rely on this verdict.
  bool provisional = false;
};

// `before`: the commit without the changes; empty: `commit` is that one.
[[nodiscard]] MergedCheck check_merged(const Job& job, const std::string& commit, const std::string& before,
                                       const std::string& script);

}  // namespace ez::agents::checks
