// A resolver in the canonical form of a workflow: one JSON object, with the members that say something.
#pragma once

#include <memory>
#include <string>

#include "base/value.h"
#include "orchestration/file/definition.h"

namespace ez::orchestration {

[[nodiscard]] std::string resolver_text(const Resolver& resolver);
// Null when that is not what resolver_text() writes.
[[nodiscard]] std::shared_ptr<const Resolver> parse_resolver(const Value& value);

// `resolver: none` is this member of Task::texts and of the canonical form, with the value "person".
inline constexpr std::string_view kConflictsKey = "conflicts";
// Whether a conflict is for neither rules nor the task's agent.
[[nodiscard]] inline bool leaves_conflicts_to_person(const Task& task) {
  return task.resolver == nullptr && task.texts.find(kConflictsKey) != nullptr;
}

}  // namespace ez::orchestration
