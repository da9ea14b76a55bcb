#include "worker/goal/plan_tools.h"

#include "base/json.h"
#include "worker/goal/roles.h"

namespace ez::agents {

Status add_plan_tools(ToolBox& box, const Value::Map& schemas, const CallPlanTool& call) {
  for (const auto& [name, schema] : schemas) {
    EZ_TRY(box.add_unchecked(name, std::string(schema.string_or("description", "")), schema,
                             std::bind_front(call, name)));
    box.allow_repeat(name);
  }
  return {};
}

Status add_closed_plan_tools(ToolBox& box, const Workplace& place) {
  EZ_ASSIGN(const auto kept, handed_in(place, kPlanToolsFile));
  const Value schemas = parsed_or_null(kept.value_or(""));
  if (!schemas.is_map()) return {};
  return add_plan_tools(box, schemas.as_map(), [](const std::string&, const Value&) {
    return tool_error("the plan is closed; write your files into /workspace");
  });
}

}  // namespace ez::agents
