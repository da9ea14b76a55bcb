// What a plan has to keep to besides being a valid workflow. Its text is untrusted, so it gets no rights that
// only a person may give; and its checks have to be able to fail. Pure.
#pragma once

#include "planning/planner.h"

namespace ez::planning {

// One sentence for the planner about each; empty: the plan may be shown and run.
[[nodiscard]] std::vector<std::string> broken_plan_rules(const orchestration::Workflow& workflow,
                                                         const PlanRequest& request);

}  // namespace ez::planning
