#include "runners/llm/tool_box.h"

#include "base/ascii.h"
#include "sandbox/timed_step.h"

namespace ez::agents {
namespace {

bool is_tool_name(const std::string& name) {
  return !name.empty() && name.size() <= 64 && is_alphanumeric_or(name, "_-");
}

}  // namespace

ToolAnswer tool_failure(const Error& error) {
  ToolAnswer answer = tool_error(error.message());
  if (error.code() != Code::InvalidArgument) answer.fatal = error;
  return answer;
}

Status ToolBox::add(const std::string& name, const std::string& description, const Value& schema, Run run) {
  auto compiled = JsonSchema::compile(schema);
  if (!compiled.ok()) return compiled.error().in(name);
  EZ_TRY(add_unchecked(name, description, schema, std::move(run)));
  tools_.at(name).check = std::move(*compiled);
  return {};
}

Status ToolBox::add_unchecked(const std::string& name, const std::string& description, const Value& schema,
                              Run run) {
  if (!is_tool_name(name))
    return Error(Code::InvalidArgument, "a tool cannot be named " + name.substr(0, 100));
  if (tools_.contains(name)) return Error(Code::InvalidArgument, "there are two tools named " + name);
  tools_.emplace(name, Tool{description, schema, std::nullopt, std::move(run)});
  return {};
}

Value ToolBox::definitions() const {
  Value::List list;
  for (const auto& [name, tool] : tools_) {
    list.push_back(
        Value::Map{{"name", name}, {"description", tool.description}, {"input_schema", tool.schema}});
  }
  return list;
}

ToolAnswer ToolBox::run(const ToolCall& call) const {
  const auto found = tools_.find(call.name);
  if (found == tools_.end()) {
    std::string names;
    for (const auto& [name, tool] : tools_) names += (names.empty() ? "" : ", ") + name;
    return tool_error("there is no tool " + call.name.substr(0, 100) + "; there are " +
                      names.substr(0, 4000));
  }
  if (!call.bad_input.empty()) return tool_error("the input of the call cannot be read: " + call.bad_input);
  std::vector<std::string> wrong;
  if (found->second.check) wrong = found->second.check->check(call.input);
  if (wrong.empty()) {
    TimedStep step("tool", call.name);
    ToolAnswer answer = found->second.run(call.input);
    if (answer.is_error) step.fail("tool_error");
    return answer;
  }
  std::string text = "the input does not fit the tool's schema:";
  for (const std::string& each : wrong) text += "\n" + each;
  return tool_error(std::move(text));
}

Value object_schema(std::initializer_list<ToolMember> members) {
  Value::Map properties;
  Value::List required;
  for (const ToolMember& member : members) {
    Value property(Value::Map{{"type", member.type}});
    if (!member.description.empty()) property.set("description", member.description);
    properties.emplace_back(std::string(member.name), std::move(property));
    if (member.required) required.emplace_back(member.name);
  }
  return Value::Map{{"type", "object"},
                    {"properties", std::move(properties)},
                    {"required", std::move(required)},
                    {"additionalProperties", false}};
}

}  // namespace ez::agents
