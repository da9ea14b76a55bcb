// What workers are told of a goal's disputes (docs/reference/worker-api.md).
#pragma once

#include "core/run.h"
#include "protocol/goal_work.h"

namespace ez::engine {

// The ids of the requirements whose checks this task may dispute.
[[nodiscard]] std::vector<std::string> disputable_checks(const core::Run& run, std::uint32_t task);
[[nodiscard]] protocol::GoalWork arbiter_request(const core::Run& run, std::uint32_t task);

}  // namespace ez::engine
