// Whether a plan attends to everything that is asked for. Pure.
#pragma once

#include "orchestration/goal/goal.h"

namespace ez::orchestration::goals {

// What keeps a planner's finished plan from being taken, one sentence each. `goal` has its `edits` applied.
[[nodiscard]] std::vector<std::string> plan_gaps(const Goal& goal, const Value::List& edits, Index planner);

}  // namespace ez::orchestration::goals
