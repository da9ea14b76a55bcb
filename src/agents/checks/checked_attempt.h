// The order of an attempt at which several agents work: who writes the test, then the author or the
// candidates.
//
// Threads: of the Attempt.
#pragma once

#include "agents/attempt/attempt.h"

namespace ez::agents::checks {

// Attempt::execute(), with what the item's `checks` ask for around it.
[[nodiscard]] protocol::TaskResult execute_checked(Attempt& attempt, Attempt::Body& body);

}  // namespace ez::agents::checks
