// The facts of a run's tasks. What workers reported is foreign: it is bounded and redacted here.
#pragma once

#include "core/knowledge_use.h"
#include "core/run.h"
#include "knowledge/facts.h"

namespace ez::knowledge {

using core::uses_knowledge;

// Nothing for a task that keeps out of the graph, or has had no attempt.
[[nodiscard]] std::optional<TaskFacts> facts_of(const core::Run& run, std::uint32_t index);

}  // namespace ez::knowledge
