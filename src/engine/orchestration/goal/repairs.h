// A requirement that an earlier merge broke gets a task that repairs it, without a planning round.
#pragma once

#include "orchestration/goal/goal.h"

namespace ez::orchestration::goals {

// The commit from which a failure of its check is bisected; empty: the start of the run.
[[nodiscard]] std::optional<std::string> last_passed(const Requirement& requirement);
// Takes a verifier's `broken_by` for a requirement that is broken, and decides whether it awaits a repair.
// Returns the words that its note now begins with; none when the cause is not known.
std::string take_cause(Requirement& requirement, const Value& cause);
// Adds the next repair, if one is due. They run one at a time, since one fix often serves many requirements.
void begin_repair(Goal& goal);
// When a task has ended, before its requirements take the result.
void end_repair(Goal& goal, Index index);

// For a requirement that has no task of its own, and has not passed with its present check.
void repair_without_cause(Goal& goal, Requirement& requirement);

}  // namespace ez::orchestration::goals
