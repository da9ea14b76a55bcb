// Which agent types review without being named. Pure.
#pragma once

#include "orchestration/agent_types/agent_types.h"

namespace ez::orchestration {

// A person's own script would take the review for a task.
[[nodiscard]] bool can_review(const AgentType& type);

}  // namespace ez::orchestration
