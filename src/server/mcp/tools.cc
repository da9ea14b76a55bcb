#include "mcp/tools.h"

#include "base/ids.h"
#include "base/json.h"
#include "base/shortened.h"
#include "base/value_members.h"

namespace ez::mcp {

std::string_view tools_json();

namespace {

constexpr std::size_t kMaxErrorBytes = 4'000;
constexpr std::pair<std::string_view, Tool> kTools[] = {
    {"start", start_tool},   {"validate", validate_tool}, {"status", status_tool}, {"wait", wait_tool},
    {"result", result_tool}, {"reply", reply_tool},       {"cancel", cancel_tool}, {"review", review_tool}};

// Their descriptions are not repeated, to save tokens.
void add_arguments_of(const Value& other, Value& tool) {
  Value schema = member_at(tool, "inputSchema");
  Value properties = member_at(schema, "properties");
  for (const auto& [name, property] : member_at(member_at(other, "inputSchema"), "properties").as_map()) {
    Value::Map bare = property.as_map();
    std::erase_if(bare, [](const auto& member) { return member.first == "description"; });
    properties.set(name, std::move(bare));
  }
  schema.set("properties", std::move(properties));
  tool.set("inputSchema", std::move(schema));
}

}  // namespace

Tool find_tool(std::string_view name) {
  for (const auto& [known, tool] : kTools) {
    if (known == name) return tool;
  }
  return nullptr;
}

std::string tool_names() {
  std::string names;
  for (const auto& tool : kTools) names.append(names.empty() ? "" : ", ").append(tool.first);
  return names;
}

Value tool_list(bool with_task_support) {
  Value::List tools = parsed_or_null(tools_json()).as_list();
  for (Value& tool : tools) {
    const std::string name(tool.string_or("name", ""));
    if (name == "validate") add_arguments_of(tools.front(), tool);
    if (name == "wait" && with_task_support) tool.set("execution", Value::Map{{"taskSupport", "optional"}});
  }
  return tools;
}

Value tool_result(const Result<std::string>& text) {
  const auto result = [&text](const std::string& said) {
    const Value block = Value::Map{{"type", "text"}, {"text", said}};
    return Value(Value::Map{{"content", Value::List{block}}, {"isError", !text.ok()}});
  };
  if (text.ok()) return result(*text);
  const Error& error = text.error();
  std::string_view next = error.hint();
  // The catalogue's hints are for the command line and the HTTP API.
  if (error.code() == Code::RequestInvalid && next == info(error.code()).hint)
    next = "Correct the arguments and call again.";
  if (error.code() == Code::RunNotFound) next = "Call status without arguments to list the runs.";
  return result(std::string(error.name()) + ": " + shortened(error.message(), kMaxErrorBytes) +
                "\nNext: " + std::string(next));
}

std::string read_run(Fields& arguments) {
  std::string run = arguments.need_line("run", kMaxNameBytes);
  if (!parse_run_id(run)) arguments.fail("run", "must be a run id such as r12");
  return run;
}

Error wait_interrupted() {
  return Error(Code::CallCancelled, "the wait was interrupted; the run goes on", "Call wait again.");
}

}  // namespace ez::mcp
