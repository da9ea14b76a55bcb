// A goal as people read it, from the view of GET /v1/runs/{run}/goal. Pure.
#pragma once

#include <string>

#include "base/value.h"
#include "cli/frame.h"

namespace ez::cli {

// What holds, why it has stopped, what it waits and waited for, cost, time, and what is to go.
[[nodiscard]] std::string goal_status_text(const Value& view, const FrameLimits& limits, std::int64_t now_ms);
// `ez goal show`: the status, `next_steps`, and as much of the requirements and the plan's history as fits.
[[nodiscard]] std::string goal_text(const Value& view, const std::string& next_steps,
                                    const FrameLimits& limits, std::int64_t now_ms);
// The open tasks that wait for no other: first those that need a person, last those that have not begun.
[[nodiscard]] std::vector<const Value*> tasks_under_way(const Value& view);
// The corrections of checks that wait for a person, with the commands that decide.
[[nodiscard]] std::string waiting_disputes_text(const Value& view);
// An entry of `changes` that is proposed or accepted: what it does, and what that may cost.
[[nodiscard]] std::string proposal_text(const Value& view, const Value& change, bool as_overview = false);

}  // namespace ez::cli
