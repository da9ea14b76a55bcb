// The tools of a plan. A job that continues the planner's conversation is offered the same ones, because a
// provider's cache of a conversation begins with its tools.
#pragma once

#include "runners/llm/tool_box.h"
#include "workplace/workplace.h"

namespace ez::agents {

inline constexpr std::string_view kPlanToolsFile = "plan-tools.json";  // in /ez/out: their schemas, by name

using CallPlanTool = std::function<ToolAnswer(const std::string& name, const Value& input)>;
[[nodiscard]] Status add_plan_tools(ToolBox& box, const Value::Map& schemas, const CallPlanTool& call);
// Those of that file, if the session has it. They refuse every call.
[[nodiscard]] Status add_closed_plan_tools(ToolBox& box, const Workplace& place);

}  // namespace ez::agents
