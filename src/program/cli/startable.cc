#include "cli/startable.h"

#include <filesystem>

#include "base/value_members.h"
#include "config/text.h"

namespace ez::cli {
namespace {

constexpr const char* kResolveTarget = "/v1/workflows/resolve";

orchestration::Input declared_input(const Value& view) {
  using orchestration::InputType;
  orchestration::Input input;
  input.name = view.string_or("name", "");
  for (int i = 0; i <= static_cast<int>(InputType::kGit); ++i) {
    const auto type = static_cast<InputType>(i);
    if (orchestration::to_text(type) == view.string_or("type", "")) input.type = type;
  }
  if (!view.bool_or("required", true)) input.fallback.emplace();  // the server fills it in
  return input;
}

}  // namespace

bool names_registered_workflow(const std::string& operand) {
  std::error_code failed;
  const auto status = std::filesystem::status(operand, failed);
  return config::is_name(operand) &&
         (!std::filesystem::exists(status) || std::filesystem::is_directory(status));
}

Result<Startable> find_by_name(Api& api, const std::string& name) {
  const auto found = api.post(kResolveTarget, Value::Map{{"name", name}});
  if (!found.ok()) {
    if (found.error().code() != Code::WorkflowNotFound) return found.error();
    return Error(Code::IoFailed, "there is no file " + name + ", and " + found.error().message(),
                 "`ez workflow list` shows the registered workflows; `ez examples` those that come with ez.");
  }
  auto workflow = std::make_shared<orchestration::Workflow>();
  workflow->name = name;
  for (const Value& view : list_at(*found, "inputs")) workflow->inputs.push_back(declared_input(view));
  return Startable{*found, std::move(workflow)};
}

Result<Value> find_or_register(Api& api, const WorkflowFile& file, std::ostream& notes) {
  EZ_ASSIGN(const Value content, workflow_content(file));
  const std::string& name = file.parsed.workflow->name;
  auto found = api.post(kResolveTarget, content);
  if (found.ok() && found->int_or("version", 0) == found->int_or("newest_version", 0)) return found;
  auto registered = register_workflow(api, file, "");
  if (registered.ok() || registered.error().code() != Code::PermissionDenied) return registered;
  if (found.ok()) {
    notes << file.path << " is version " << found->int_or("version", 0) << " of " << name
          << "; the newest is " << found->int_or("newest_version", 0) << ".\n";
    return found;
  }
  if (found.error().code() == Code::MethodNotAllowed) return registered;  // an older server
  if (found.error().code() != Code::WorkflowNotFound) return found;
  return Error(Code::PermissionDenied, file.path + " is new or changed, and " + registered.error().message(),
               "Ask a maintainer to run `ez workflow register` on it. `ez run " + name +
                   "` starts the newest version that is registered.");
}

}  // namespace ez::cli
