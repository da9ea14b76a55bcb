// What the planner is woken for. Pure; the log replays it, as it does course.h.
#pragma once

#include "orchestration/goal/goal.h"

namespace ez::orchestration::goals {

void add_reason(Goal& goal, std::string_view kind, const std::string& task, const std::string& text);

// The requirement's check passes on `head` before any work for it. Either the check is too weak, or other
// work has made the requirement true; the planner can read which. `failed`: a task that ends for that, or
// kNone.
void distrust_check(Goal& goal, Index index, Index failed, const std::string& head);
// For those of that task's requirements whose ids are in the list.
void distrust_checks(Goal& goal, Index failed, const Value& ids, const std::string& head);

}  // namespace ez::orchestration::goals
