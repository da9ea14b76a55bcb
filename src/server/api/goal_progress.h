// What each step of a goal has taken so far, for its estimate. Pure.
#pragma once

#include "core/run.h"
#include "planning/goal_estimate.h"

namespace ez::api {

// Without unconfirmed cost, and without the time in which an attempt waited for trouble outside its work.
[[nodiscard]] std::vector<planning::StepProgress> progress_of_steps(const core::Run& run,
                                                                    std::int64_t now_ms);

}  // namespace ez::api
