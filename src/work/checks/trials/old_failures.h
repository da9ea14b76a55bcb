// Which tests may go on failing after a task's work (docs/workflows/verdict.md#old-failures). The risk
// is a red test that the task was meant to fix. That is told from the check and the code, never from the
// prompt.
//
// Threads: of the Workplace.
#pragma once

#include "checks/trials/tree_runs.h"

namespace ez::agents::checks {

// Replaces `work`, which has failed with `options`, by the run that decides. Gives the old failures that
// `old_failures: accept` has let fail in another way.
[[nodiscard]] TestList excuse_work(TreeRuns& trees, const CheckOptions& options, CheckRun& work);

}  // namespace ez::agents::checks
