// An attempt of one agent whose session outlives it: before the work, what an earlier attempt or a dead
// worker left is put in place; after it, what the next one needs is kept. docs/agents/sessions.md is the
// user's side.
#pragma once

#include "agents/attempt/attempt.h"

namespace ez::agents {

// Whether a worker that is started again can go on with that item.
[[nodiscard]] bool outlives_worker(const AttemptPorts& ports, const protocol::WorkItem& item);

// Attempt::execute(), for an agent with a Conversation.
[[nodiscard]] protocol::TaskResult execute_in_session(Attempt& attempt, Attempt::Body& body);

}  // namespace ez::agents
