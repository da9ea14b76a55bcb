// The order of an attempt at which several agents work: who writes the test, then the author or the
// candidates.
#pragma once

#include "worker/attempt/attempt.h"

namespace ez::agents::checks {

// run_attempt(), with what the item's `checks` ask for around it.
[[nodiscard]] protocol::TaskResult execute_checked(const AttemptRequest& attempt, Runner& runner);

}  // namespace ez::agents::checks
