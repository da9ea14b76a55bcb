// What a goal asks the person at the terminal: the planner's questions, and a yes to its plan. Without a
// terminal the answers are the lines of standard input.
#pragma once

#include "cli/frame.h"
#include "cli/session.h"

namespace ez::cli {

[[nodiscard]] FrameLimits goal_limits();

// Asks all that is open now. False: standard input has ended, and the run waits on.
[[nodiscard]] Result<bool> attend_to_goal(Session& session, Api& api, const std::string& run);

}  // namespace ez::cli
