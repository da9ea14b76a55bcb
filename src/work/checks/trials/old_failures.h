// Which tests may go on failing after a task's work (docs/workflows/verdict.md#old-failures). The risk
// is a red test that the task was meant to fix. That is told from the check and the code, never from the
// prompt.
//
// Threads: of the Workplace.
#pragma once

#include "checks/compare/findings.h"
#include "checks/trials/tree_runs.h"

namespace ez::agents::checks {

// For Excuses::may_stay.
[[nodiscard]] bool may_go_on_failing(const TreeRuns& trees, const TestResult& test);

inline constexpr std::string_view kStillFailingFlag = "tests_still_fail";

struct ConfirmedFailures {
  TestList changed = {};             // those that `old_failures: accept` has let fail in another way
  std::optional<Finding> flag = {};  // of a job, whose excuses stand if a person accepts this
};

// Of `work`, which was settled from `first`: takes its excuses back where they may cover what the task was to
// fix.
[[nodiscard]] ConfirmedFailures confirm_old_failures(TreeRuns& trees, const CheckOptions& options,
                                                     const CheckRun& first, CheckRun& work);

}  // namespace ez::agents::checks
