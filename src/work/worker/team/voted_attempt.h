// An attempt whose item may have a quorum (docs/workflows/reviews.md): its voters are heard and counted, and
// the result names them.
#pragma once

#include "worker/attempt/attempt.h"

namespace ez::agents {

[[nodiscard]] protocol::TaskResult execute_voted(const AttemptRequest& attempt, Runner& runner);

}  // namespace ez::agents
