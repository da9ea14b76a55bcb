// The last step of a merge: the run's branch moves to the merge commit that has passed its check.
//
// The server does it where it can, between its record and git: a worker that was frozen cannot land late.
// Threads: plain functions.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "git/workspace/git.h"
#include "git/workspace/git_run_branch.h"

namespace ez::agents {

struct Landing {
  std::string branch;
  std::string before;  // its commit now; empty: it is absent
  std::string head;
  std::string task;
  std::vector<std::string> task_branches;  // see drop_merged_branches()
  RunOrigin origin = {};                   // of a goal, `before` is its head (goal_branch.h)
};

// Puts the head on the run's record; an empty one takes that back. LEASE_STALE.
using RecordLanding = std::function<Status(const std::string& head)>;

// False: the branch is not at `before`. Repeating a landing that happened changes nothing. `record` may be
// empty. BRANCH_CHECKED_OUT, GIT_FAILED, and the errors of `record`.
[[nodiscard]] Result<bool> land(const Git& git, const Landing& landing, const FileLock& lock,
                                const RecordLanding& record);

// Removes those that `head` contains and nobody has checked out. Their work is safe, so a failure to tidy up
// is none of the merge.
void drop_merged_branches(const Git& git, const std::vector<std::string>& branches, const std::string& head,
                          const FileLock& lock);

}  // namespace ez::agents
