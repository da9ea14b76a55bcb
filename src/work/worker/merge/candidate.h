// A batch or a trial of the merge queue (docs/workflows/merge-queue.md): several changes are merged and
// checked together. A failure blames nobody; the server narrows it down.
#pragma once

#include "worker/attempt/attempt.h"

namespace ez::agents {

[[nodiscard]] protocol::TaskResult run_candidate(const AttemptRequest& attempt);

}  // namespace ez::agents
