// The trial of the work with its protected files as they were, and what accounts for its failure.
//
// Threads: of the Workplace.
#pragma once

#include "checks/trials/edited_tests.h"
#include "checks/trials/judged_work.h"
#include "checks/trials/tree_runs.h"

namespace ez::agents::checks {

// Adds the flags `protected_changed` and `code_renamed`, and `needed_edits`. `retired_files` stay as the
// work has them.
[[nodiscard]] Status try_protected_tree(TreeRuns& trees, EditedTests& edited,
                                        const std::set<std::string>& retired_files, JudgedWork& out);

}  // namespace ez::agents::checks
