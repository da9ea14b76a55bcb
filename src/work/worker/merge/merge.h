// A merge item: the task's work goes into the run's branch (workspace.h) once `merge.verify` has passed on
// the merged tree. What does not merge goes to the item's resolver, when it has one (resolver.h).
#pragma once

#include "worker/attempt/attempt.h"

namespace ez::agents {

[[nodiscard]] protocol::TaskResult run_merge(const AttemptRequest& attempt);

}  // namespace ez::agents
