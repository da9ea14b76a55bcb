// The check of work together with the person's branch: a run of its own.
#pragma once

#include "jobs/apply_progress.h"
#include "verdict/verdict.h"

namespace ez::jobs {

struct ChecksOfRun {
  std::vector<std::string> commands;
  bool are_of_project = false;  // ez found them for a job, and the person named none
};

// What the run of that view had to pass. VERIFY_FAILED if that cannot run outside of it.
[[nodiscard]] Result<ChecksOfRun> checks_of_run(const ApiRead& get, const Value& run);

// Sets `workflow`, `verify` and `start` for the check of the plan.
[[nodiscard]] Status describe_merge_check(const ApiRead& get, const agents::Git& git,
                                          ApplyProgress& progress);

// From the view of that run: how many tests have passed, or 0. VERIFY_FAILED with the reason; CALL_CANCELLED
// if it has not run to its end.
[[nodiscard]] Result<verdict::TestCounts> outcome_of_merge_check(const Value& run);

}  // namespace ez::jobs
