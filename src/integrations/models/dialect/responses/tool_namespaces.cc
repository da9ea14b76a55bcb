#include "models/dialect/responses/tool_namespaces.h"

#include "base/value_members.h"

namespace ez::models {
namespace {

constexpr std::size_t kMaxFlatToolName = 64;

std::string flat_tool_name(std::string_view space, std::string_view name) {
  return std::string(space).append(space.ends_with("__") ? "" : "__").append(name);
}

// False: not all of its members could be added.
bool add_functions_of(const Value& space, std::vector<Tool>& tools) {
  bool complete = true;
  for (const Value& member : list_at(space, "tools")) {
    Tool tool;
    tool.name = flat_tool_name(space.string_or("name", ""), member.string_or("name", ""));
    tool.description = member.string_or("description", "");
    if (const Value& schema = member_at(member, "parameters"); schema.is_map()) tool.schema = schema;
    const bool fits = member.string_or("type", "") == "function" && tool.name.size() <= kMaxFlatToolName;
    if (fits) tools.push_back(std::move(tool));
    complete = complete && fits;
  }
  return complete;
}

}  // namespace

void flatten_tool_namespaces(ChatRequest& request) {
  std::vector<Tool> tools;
  for (Tool& tool : request.tools) {
    if (tool.raw.string_or("type", "") != "namespace" || !add_functions_of(tool.raw, tools))
      tools.push_back(std::move(tool));
  }
  request.tools = std::move(tools);
  for (Message& message : request.messages) {
    for (Part& part : message.parts) {
      const std::string_view space = part.extras.string_or("namespace", "");
      if (part.kind == PartKind::kToolCall && !space.empty()) part.name = flat_tool_name(space, part.name);
    }
  }
}

void restore_tool_namespace(Value& call, const Echo& echo) {
  for (const Value& space : list_at(echo.response, "tools")) {
    for (const Value& member : list_at(space, "tools")) {
      if (flat_tool_name(space.string_or("name", ""), member.string_or("name", "")) !=
          call.string_or("name", ""))
        continue;
      call.set("namespace", member_at(space, "name"));
      call.set("name", member_at(member, "name"));
      return;
    }
  }
}

}  // namespace ez::models
