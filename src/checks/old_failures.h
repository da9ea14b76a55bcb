// Which tests may go on failing after a task's work (docs/workflows/test-results.md#old-failures). The risk
// is a red test that the task was meant to fix, so every doubt counts against the excuse.
//
// Threads: any.
#pragma once

#include "checks/reading/work_changes.h"
#include "checks/run_check.h"

namespace ez::agents::checks {

// Before more is run: whether the work may yet show that it has done its task, with tests still red.
[[nodiscard]] bool may_leave_failures(std::string_view task, const TestChanges& read, const CheckRun& work);

// Those that pass with the work and not in `without`: the tree before it, with the work's tests.
[[nodiscard]] TestList turned_green(const CheckRun& without, const CheckRun& work, const TestChanges& read);

// Why the old failures of `work` may be what the task was meant to fix; empty: nothing says so.
// `green`: of turned_green(). It may run the check on the tree with which the run began.
[[nodiscard]] Result<std::string> why_failures_count(const Workplace& place, const WorkChanges& changes,
                                                     const CheckRun& work, const TestList& green);

}  // namespace ez::agents::checks
