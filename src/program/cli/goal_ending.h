// What a person reads when a goal is over or stands still. `view` is that of GET /v1/runs/{run}/goal.
#pragma once

#include <string>

#include "cli/api_port.h"
#include "cli/frame.h"

namespace ez::cli {

// How to open the product, to merge the work and to go on. Empty while the goal runs.
[[nodiscard]] std::string goal_next_steps(Api& api, const Value& view, const FrameLimits& limits);
// Requirements, outcome, waits and the next steps.
[[nodiscard]] std::string goal_ending_text(Api& api, const Value& view);

}  // namespace ez::cli
