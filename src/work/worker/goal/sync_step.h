// A goal's sync step: it hands in a commit of people for the merge queue, or nothing. It needs no workspace.
#pragma once

#include "worker/attempt/attempt.h"

namespace ez::agents {

[[nodiscard]] protocol::TaskResult run_sync_step(const AttemptRequest& attempt);

}  // namespace ez::agents
