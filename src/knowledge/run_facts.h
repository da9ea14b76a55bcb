// The facts of a run's tasks. What workers reported is foreign: it is bounded and redacted here.
#pragma once

#include "core/run.h"
#include "knowledge/facts.h"

namespace ez::knowledge {

[[nodiscard]] inline bool uses_knowledge(const orchestration::Task& task) {
  if (!task.knowledge.empty()) return task.knowledge == "on" && task.needs_agent();
  return task.prompt.has_value() && task.workspace != orchestration::WorkspaceMode::kNone;
}
[[nodiscard]] bool uses_knowledge(const orchestration::Workflow& workflow);

// Nothing for a task that keeps out of the graph, or has had no attempt.
[[nodiscard]] std::optional<TaskFacts> facts_of(const core::Run& run, std::uint32_t index);

}  // namespace ez::knowledge
