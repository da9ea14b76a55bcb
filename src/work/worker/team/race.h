// Several agents at one task, each in a workspace of its own: the first whose work is accepted wins, and the
// others are stopped.
#pragma once

#include <string>
#include <vector>

#include "worker/attempt/attempt.h"

namespace ez::agents::checks {

// `agents`: "type/model" or "type". `race` of the result's evidence says how each ended, in that order.
[[nodiscard]] protocol::TaskResult run_race(const AttemptRequest& attempt, const protocol::WorkItem& item,
                                            const std::vector<std::string>& agents);

}  // namespace ez::agents::checks
