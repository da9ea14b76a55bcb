// A goal as people read it, from the view of GET /v1/runs/{run}/goal. Pure.
#pragma once

#include <string>

#include "base/value.h"
#include "cli/frame.h"

namespace ez::cli {

// `ez goal show`: requirements by milestone, money and time, open tasks, and how the plan has changed.
[[nodiscard]] std::string goal_text(const Value& view, const FrameLimits& limits, std::int64_t now_ms);
// What `ez goal` says last.
[[nodiscard]] std::string goal_ending_text(const Value& view, const FrameLimits& limits);
// An entry of `changes` that is proposed or accepted: what it does, and what that may cost.
[[nodiscard]] std::string proposal_text(const Value& view, const Value& change);
// "goal   3 of 5 requirements hold", from the view of a run; empty for a run that is no goal.
[[nodiscard]] std::string goal_line(const Value& run);

}  // namespace ez::cli
