// What the pull request of a goal says of its requirements.
#pragma once

#include "teamwork/ports.h"

namespace ez::teamwork {

// The one commit status of a goal, which is red when the goal is not met.
inline constexpr std::string_view kGoalStatus = "ez/goal";

[[nodiscard]] bool is_goal_met(const core::Run& run);
// One short line without untrusted text: "The goal is met: 3 of 3 requirements hold".
[[nodiscard]] std::string goal_verdict(const core::Run& run);
// The verdict, and a table of the requirements with their evidence: first those that do not hold.
[[nodiscard]] std::string requirements_section(const core::Run& run);

}  // namespace ez::teamwork
