// The earlier work of a follow-up. It lies in the workspace as uncommitted changes, so that the checks judge
// the whole change; in git's history the new commit follows it.
#pragma once

#include "git/workspace/workspace.h"
#include "protocol/work_item.h"

namespace ez::agents {

// Null: the item is no follow-up.
[[nodiscard]] const Value& follow_up_of(const protocol::WorkItem& item);

// Into an untouched workspace. Gives what the agent has to know of it. GIT_FAILED.
[[nodiscard]] Result<std::string> lay_earlier_work(const Workspace& workspace, const Value& follow_up);

// Replaces the commit that was just made on `start` by one with the same tree on top of the earlier work, and
// gives that.
[[nodiscard]] Result<std::string> continue_history(const Git& git, const Value& follow_up,
                                                   const std::string& start, const std::string& branch,
                                                   const Commit& made);

}  // namespace ez::agents
