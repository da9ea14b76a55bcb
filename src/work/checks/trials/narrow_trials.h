// The trees `protected` and `new_tests` of judged_work.h. Of a slow check, only the tests concerned run
// there; where their result could be due to the selection, the whole check decides.
//
// Threads: of the Workplace.
#pragma once

#include "checks/trials/edited_tests.h"
#include "checks/trials/tree_runs.h"

namespace ez::agents::checks {

[[nodiscard]] Result<CheckRun> run_earlier_tests(TreeRuns& trees, const EditedTests& edited,
                                                 const std::string& commit);
// The selection, if any, is in the run's `only`.
[[nodiscard]] Result<CheckRun> run_new_tests(TreeRuns& trees, const std::string& commit);

}  // namespace ez::agents::checks
