// The answer in a recording that release 0bdc5d35 made of `ez new`: a whole workflow file. Pure.
#pragma once

#include <map>
#include "orchestration/file/parse.h"

namespace ez::planning {

inline constexpr std::string_view kRecordedPlanTool = "propose_workflow";

struct RecordedPlan {
  std::string source;
  std::shared_ptr<const orchestration::Workflow> workflow;
  std::map<std::string, std::string> sizes;  // by task
};

// `input`: of a call of that tool. PLAN_INVALID: no workflow, or one with rights that only a person may give.
[[nodiscard]] Result<RecordedPlan> read_recorded_plan(const Value& input);

}  // namespace ez::planning
