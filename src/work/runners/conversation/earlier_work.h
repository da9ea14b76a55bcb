// The commit that an earlier attempt left, for the one that follows.
#pragma once

#include <string>
#include <vector>

#include "base/value.h"
#include "git/workspace/workspace.h"
#include "protocol/goal_work.h"

namespace ez::agents {

// `work` has `base` and `commit`. Lays its changes into the fresh tree, uncommitted, over what has been
// merged since. GIT_FAILED, also for a conflict.
[[nodiscard]] Status restore_work(const Workspace& workspace, const Value& work);
// The same, but where the changes conflict the tree stays as it is, without markers. Gives those files.
[[nodiscard]] Result<std::vector<std::string>> restore_what_applies(const Workspace& workspace,
                                                                    const Value& work);
// Those changes for a prompt, shortened; empty when there are none to show.
[[nodiscard]] std::string diff_of_work(const Workspace& workspace, const Value& work,
                                       const protocol::GoalWork& goal);
// Here and in that diff, the tests that `goal` of the work item supplies do not count.
[[nodiscard]] bool has_own_changes(const Workspace& workspace, const Value& work,
                                   const protocol::GoalWork& goal);

}  // namespace ez::agents
