// Which tests may go on failing after a task's work (docs/workflows/test-results.md#old-failures). The risk
// is a red test that the task was meant to fix, so every doubt counts against the excuse. Pure.
#pragma once

#include "checks/reading/test_cases.h"
#include "checks/run_check.h"

namespace ez::agents::checks {

// Before more is run: whether the work may yet show that it has done its task, with tests still red.
[[nodiscard]] bool may_leave_failures(std::string_view task, const TestChanges& read, const CheckRun& work);

// Those that pass with the work and not in `without`: the tree before it, with the work's tests.
[[nodiscard]] TestList turned_green(const CheckRun& without, const CheckRun& work, const TestChanges& read);

// Whether the tests that turned green are the task's: its own new ones, or ones that it is about. Work that
// has fixed just some other red tests may have been meant to fix all.
[[nodiscard]] bool shows_task_done(std::string_view task, const TestChanges& read, const TestList& green);

}  // namespace ez::agents::checks
