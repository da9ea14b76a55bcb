// What jobs and their judges are told. Pure.
#pragma once

#include "orchestration/goal/goal.h"

namespace ez::orchestration::goals {

// For an agent that begins anew.
[[nodiscard]] std::string whole_job_brief(const Goal& goal, const Step& step, const std::string& description);
// For one that continues the conversation of `step.origin`.
[[nodiscard]] std::string continued_brief(const Goal& goal, const Step& step);
// What jobs and judges have reported so far, as a section.
[[nodiscard]] std::string reports_section(const Goal& goal);
// For the planner of a goal that has jobs.
[[nodiscard]] std::string requirements_by_file(const Goal& goal);

}  // namespace ez::orchestration::goals
