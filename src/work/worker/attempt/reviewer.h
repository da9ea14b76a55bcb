// Runs the reviewer of checks/probes as a colleague, within the attempt's budget and half of its time.
#pragma once

#include "checks/probes/reviewer.h"
#include "worker/attempt/attempt.h"

namespace ez::agents {

// The request outlives the result.
[[nodiscard]] checks::Reviewer reviewer_of(const AttemptRequest& attempt);

}  // namespace ez::agents
