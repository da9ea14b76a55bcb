// An attempt of one agent whose session outlives it: before the work, what an earlier attempt or a dead
// worker left is put in place; after it, what the next one needs is kept. docs/runs/start-and-watch.md is the
// user's side.
#pragma once

#include "worker/attempt/attempt.h"

namespace ez::agents {

// Whether a worker that is started again can go on with that item.
[[nodiscard]] bool outlives_worker(const SealedInputs& sealed_inputs, const protocol::WorkItem& item);

// run_attempt(), for an agent with a Conversation.
[[nodiscard]] protocol::TaskResult execute_in_session(const AttemptRequest& attempt, Runner& runner);

}  // namespace ez::agents
