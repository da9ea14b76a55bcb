// Whether a check that passes with the work fails without it, through whose tests, and whether it is flaky.
//
// Threads: of the Workplace.
#pragma once

#include "checks/trials/judged_work.h"
#include "checks/trials/tree_runs.h"

namespace ez::agents::checks {

// Those that pass with the work and not in `without`: the tree before it, with the work's tests.
[[nodiscard]] TestList turned_green(const CheckRun& without, const CheckRun& work, const TestChanges& read);

// Adds what it finds to `judged`, whose `work` has passed.
[[nodiscard]] Status try_without_work(TreeRuns& trees, JudgedWork& judged);

}  // namespace ez::agents::checks
