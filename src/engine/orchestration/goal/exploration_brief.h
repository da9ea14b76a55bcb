// What an explorer is told, and what others are told of its findings. Made for each lease. Pure.
#pragma once

#include "orchestration/goal/goal.h"

namespace ez::orchestration::goals {

// Nothing in it comes from the source, the tests, the design or the plan's tasks.
[[nodiscard]] std::string explorer_brief(const Goal& goal, const std::string& description);
// The `goal` of that step's work item.
[[nodiscard]] Value explore_request(const Goal& goal, const Step& step);
// The end of any prompt: the gaps for a planner, and the journeys behind the step's requirements.
[[nodiscard]] std::string explorer_findings(const Goal& goal, const Step& step);

}  // namespace ez::orchestration::goals
