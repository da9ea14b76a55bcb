// The project's steps and tests on one tree with the work of several jobs (ADR 332).
//
// Threads: any number at once.
#pragma once

#include "checks/run/check_queue.h"
#include "git/workspace/git.h"
#include "workplace/job/job.h"

namespace ez::agents::checks {

// Nothing is excused: all tests that passed in `before`, the run on `base`, have to pass. Null: they do not,
// or there is no result.
[[nodiscard]] std::shared_ptr<const JointPass> check_together(const Job& job, const Git& git,
                                                              const std::string& base, const CheckRun& before,
                                                              const JointWorks& works);

// The names of its jobs, except this one.
[[nodiscard]] std::vector<std::string> other_jobs_in(const JointWorks& works, const Job& job);

// For the merge of the job's `tree` into its own branch. `affected`: how many tests have passed on that tree.
void keep_joint_pass(const Job& job, const std::string& tree, const JointPass& pass, std::size_t affected);
// The evidence of that merge. Null: this machine has none, so the merge runs its checks.
[[nodiscard]] Value joint_merge_evidence(const Job& job, const std::string& tree);

}  // namespace ez::agents::checks
