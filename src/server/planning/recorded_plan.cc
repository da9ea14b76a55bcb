#include "planning/recorded_plan.h"

#include <algorithm>
#include "base/value_members.h"
#include "config/network_list.h"
#include "orchestration/file/environment.h"
#include "orchestration/publishing.h"

namespace ez::planning {

namespace {

bool is_plain_environment(const Value* given) {
  if (given == nullptr) return true;
  const auto environment = orchestration::parse_environment(*given);
  if (!environment.ok() || !environment->secrets.empty()) return false;
  const std::string& image = environment->image;
  const std::string owner = image.substr(0, image.find('/'));
  const bool is_public = owner == image ? !image.starts_with('.')
                                        : !owner.empty() && owner != "localhost" &&
                                              owner.find_first_of(".:~") == std::string::npos;
  return is_public && std::ranges::all_of(environment->network, [](const std::string& entry) {
           return std::ranges::count(config::ecosystems(), entry, &config::Ecosystem::name) > 0;
         });
}

bool cancels_other_runs(const std::optional<orchestration::Concurrency>& concurrency) {
  return concurrency && concurrency->when_full == orchestration::WhenFull::kCancelOldest;
}

bool is_plain_task(const orchestration::Task& task) {
  return !task.workflow && task.mcp.is_null() && task.secrets.empty() && !task.sandbox.network &&
         !task.sandbox.shared_ports && task.sandbox.hosts.empty() && task.agent.capabilities.empty() &&
         !cancels_other_runs(task.concurrency) && is_plain_environment(task.environment.get());
}

// A recording also ends with a file when that was refused.
bool is_plain_workflow(const orchestration::Workflow& workflow) {
  const auto names_repository = [](const orchestration::Input& input) {
    return input.type == orchestration::InputType::kGit && input.fallback;
  };
  const auto is_plain = [&](const orchestration::Task& task) {
    return orchestration::is_publishing_task(workflow, task.id) || is_plain_task(task);
  };
  return workflow.repository &&
         workflow.repository->source() == Template::parse("${{ inputs.repo }}")->source() &&
         std::ranges::none_of(workflow.inputs, names_repository) && workflow.namespace_name == "default" &&
         !workflow.branch && workflow.files.empty() && !workflow.retention && workflow.goal.is_null() &&
         !cancels_other_runs(workflow.concurrency) && workflow.publish.find("allow") == nullptr &&
         workflow.publish.find("bots") == nullptr &&
         workflow.publish.string_or("remote", "origin") == "origin" &&
         is_plain_environment(workflow.environment.get()) && std::ranges::all_of(workflow.tasks, is_plain);
}

}  // namespace

Result<RecordedPlan> read_recorded_plan(const Value& input) {
  RecordedPlan plan{std::string(input.string_or("file", "")), nullptr, {}};
  if (!plan.source.ends_with('\n')) plan.source += '\n';
  const orchestration::ParsedWorkflow parsed = orchestration::parse_workflow(plan.source);
  if (!parsed.ok()) return Error(Code::PlanInvalid, parsed.diagnostics.front().to_string());
  plan.workflow = parsed.workflow;
  if (!is_plain_workflow(*plan.workflow))
    return Error(
        Code::PlanInvalid,
        "the recorded file has settings that only a person may add, such as secrets, network or a branch");
  for (const Value& entry : list_at(input, "sizes"))
    plan.sizes.emplace(entry.string_or("task", ""), entry.string_or("size", "medium"));
  return plan;
}

}  // namespace ez::planning
