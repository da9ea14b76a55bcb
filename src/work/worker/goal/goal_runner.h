// The roles that a task of a goal can have (WorkItem::goal). Each is a Runner, most of them around the runner
// of the task's agent, so that every agent type can have any role.
#pragma once

#include "runners/work/runner.h"

namespace ez::agents {

// `agent` itself for an item of no goal. REQUEST_INVALID for a role that this version does not know.
[[nodiscard]] Result<std::unique_ptr<Runner>> in_goal_role(const protocol::WorkItem& item,
                                                           std::unique_ptr<Runner> agent);

}  // namespace ez::agents
