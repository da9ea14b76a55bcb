// The earlier work of a follow-up. It lies in the workspace as uncommitted changes, so that the checks judge
// the whole change; in git's history the new commit follows it.
#pragma once

#include "git/workspace/workspace.h"
#include "protocol/work_item.h"

namespace ez::agents {

// Null: the item is no follow-up.
[[nodiscard]] const Value& follow_up_of(const protocol::WorkItem& item);
// It has no message: the work goes on after a stop.
[[nodiscard]] bool only_goes_on(const Value& follow_up);
// Besides, there is no failure or conflict to tell of.
[[nodiscard]] bool asks_nothing_new(const Value& follow_up);
// Makes the `commit` of `work` the earlier work, if it has the same `base` and includes the merged part.
void take_late_work(const Workspace& workspace, const Value& work, Value& follow_up);

// Into an untouched workspace. Gives what the agent has to know of it. GIT_FAILED.
[[nodiscard]] Result<std::string> lay_earlier_work(const Workspace& workspace, const Value& follow_up);

// Replaces the commit that was just made on `start` by one with the same tree on top of the earlier work, and
// gives that.
[[nodiscard]] Result<std::string> continue_history(const Git& git, const Value& follow_up,
                                                   const std::string& start, const std::string& branch,
                                                   const Commit& made);

}  // namespace ez::agents
