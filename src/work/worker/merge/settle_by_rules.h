// Settling a conflict without a model, where that is safe (docs/workflows/merge-queue.md).
//
// Threads: plain functions. Without lock files, the same problem gives the same tree on every worker.
#pragma once

#include "git/workspace/merge_problem.h"
#include "protocol/work_item.h"

namespace ez::agents {

// Nullopt: no rule settles all of it, or the result would lose a test of one side. The caller still has to
// run the checks of both sides. GIT_FAILED.
[[nodiscard]] Result<std::optional<Settlement>> settle_by_rules(const Git& git, const MergeProblem& problem);

// The text that the tool of the lock file at `path` makes of it in `tree`.
using LockWriter = std::function<Result<std::string>(const std::string& tree, const std::string& path)>;
// Likewise, also where lock files conflict. Errors: those of `write_lock`; MERGE_CONFLICT: what it wrote
// lacks something of one side. `test_versions`: by path, the blobs that a goal's test writers have made one
// from the other. `has_design`: DESIGN.md is a goal's design.
[[nodiscard]] Result<std::optional<Settlement>> settle_with_locks(const Git& git, const MergeProblem& problem,
                                                                  const LockWriter& write_lock,
                                                                  const Value& test_versions = {},
                                                                  bool has_design = false);

// Whether a change of this merge has `resolver: none`.
[[nodiscard]] inline bool forbids_rules(const protocol::WorkItem& item) {
  return !item.checks.bool_or("merge_rules", true);
}

}  // namespace ez::agents
