// Runs the reviewer of checks/probes as a colleague, within its share of the attempt's turns, time and money.
#pragma once

#include "checks/probes/reviewer.h"
#include "worker/attempt/attempt.h"

namespace ez::agents {

// What the reviewers of an attempt may spend, in microdollars.
[[nodiscard]] std::int64_t reviewer_share(std::int64_t budget, std::int64_t of_author, bool is_of_goal);

// The request outlives the result.
[[nodiscard]] checks::Reviewer reviewer_of(const AttemptRequest& attempt);

}  // namespace ez::agents
