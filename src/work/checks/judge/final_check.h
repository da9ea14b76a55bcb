// A task's check on the run's final tree and, when it is red, the search for the merge that broke it
// (docs/workflows/merge-queue.md). Nothing in the repository is changed.
#pragma once

#include <string_view>

#include "workplace/job/job.h"

namespace ez::agents {

// Whether a check that ended with this error says something of the tree. Any other error is the machine's.
[[nodiscard]] bool is_check_verdict(std::string_view code);

// The check of a merge item on a clean tree of `commit`, with the variables that it had when it was merged.
// It always runs. Succeeded, or VERIFY_FAILED and what else may end a command.
[[nodiscard]] protocol::TaskResult recheck(const Job& job, const std::string& commit);

// For a merge item with `final_check`. Succeeded; or VERIFY_FAILED with the check's output as findings and,
// where a merge of this run is the cause, `broken_by` in the evidence. Each run of the check has the item's
// whole start_to_close.
[[nodiscard]] protocol::TaskResult check_final_tree(const Job& job);

}  // namespace ez::agents
