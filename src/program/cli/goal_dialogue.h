// The planner's questions and the yes to its plan, from the lines of standard input. A run that is followed
// in a terminal has cli/dialogue.h instead.
#pragma once

#include "cli/frame.h"
#include "cli/session.h"

namespace ez::cli {

[[nodiscard]] FrameLimits goal_limits();

// Asks all that is open now. False: standard input has ended or is a silent pipe, and the run waits on.
[[nodiscard]] Result<bool> attend_to_goal(Session& session, Api& api, const std::string& run);

}  // namespace ez::cli
