// Runs the check on the work with hunks undone, in the task's own slot and in the worker's idle ones.
//
// Threads: any; it starts up to kMaxHunkLanes - 1 of its own, and waits for them.
#pragma once

#include "checks/hunks/hunk_search.h"
#include "checks/hunks/hunk_set.h"
#include "checks/trials/judged_work.h"

namespace ez::agents::checks {

inline constexpr std::int64_t kMaxHunkLanes = 4;

struct HunkTrialsRequest {
  const WorkChanges& changes;
  const JudgedWork& judged;
  const HunkSet& hunks;
  std::vector<bool> suspect;  // as in HunkSearch
  std::chrono::steady_clock::time_point deadline;
  bool exact = false;  // each run has all tests and a new workspace
  bool passes_without_all = false;
};

struct HunkVerdicts {
  std::vector<HunkVerdict> of_hunks;
  std::int64_t runs = 0;  // without those whose verdict was reused
};

// An error is logged, and leaves hunks untried.
[[nodiscard]] HunkVerdicts try_hunks(const Job& job, const HunkTrialsRequest& request);

// What a run that has ended says of the hunks that were undone for it.
[[nodiscard]] HunkVerdict hunk_verdict(const Job& job, const CheckRun& run, const CheckRun& work);

}  // namespace ez::agents::checks
