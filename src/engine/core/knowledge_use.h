// Which tasks read and feed the knowledge graph.
#pragma once

#include <algorithm>

#include "orchestration/file/definition.h"

namespace ez::core {

[[nodiscard]] inline bool uses_knowledge(const orchestration::Task& task) {
  if (!task.knowledge.empty()) return task.knowledge == "on" && task.needs_agent();
  return task.prompt.has_value() && task.workspace != orchestration::WorkspaceMode::kNone;
}

[[nodiscard]] inline bool uses_knowledge(const orchestration::Workflow& workflow) {
  return std::ranges::any_of(workflow.tasks, [](const auto& task) { return uses_knowledge(task); });
}

}  // namespace ez::core
