// The workflow of a goal: one task, whose prompt is the description.
#include "base/ascii.h"
#include "base/field_rules.h"
#include "base/headline.h"
#include "config/text.h"
#include "expression/expression.h"
#include "jobs/workflows.h"
#include "orchestration/goal/goal.h"

namespace ez::jobs {
namespace {

// Another attempt is cheaper than another plan: with three, too many goals run out of money
// (docs/PERFORMANCE.md).
constexpr int kGoalAttempts = 5;
constexpr std::size_t kMaxGoalTitle = 120;

Status check_goal(const Goal& goal, std::string_view description) {
  if (description.empty())
    return Error(Code::InvalidArgument, "the description is empty", "Say in a few sentences what is wanted.");
  if (description.size() > kMaxGoalDescription) {
    return Error(Code::PayloadTooLarge, "the description has more than 256 KiB",
                 "Commit the long text to the repository, and name that file in a short description.");
  }
  if (!goal.deadline.empty() && config::parse_duration_ms(goal.deadline).value_or(0) <= 0)
    return Error(Code::InvalidArgument, "the deadline must be a time such as 90m or 24h");
  return {};
}

Result<std::string> whole_description(const Goal& goal, const planning::Specs& specs) {
  const std::string_view asked = strip(goal.description);
  // What an earlier goal was for is no part of a new one.
  const bool has_own_files =
      goal.files.size() > goal.files.count(std::string(orchestration::goals::kRequirementsPath));
  std::string description(asked);
  if (asked.empty() || has_own_files) description += "\n\n" + specs.description;
  description = std::string(strip(description));
  if (description.empty() && !specs.edits.empty()) description = "Make the requirements hold.";
  EZ_TRY(check_goal(goal, description));
  return description;
}

std::string prompt_with_inputs(const Goal& goal, const std::string& description) {
  std::string text = Template::escape(description);
  for (const std::string& name : goal.inputs) text += "\n\n" + name + ": ${{ inputs." + name + " }}";
  return text;
}

}  // namespace

Result<std::string> prompt_of(const Goal& goal) {
  EZ_ASSIGN(const planning::Specs specs, planning::read_specs(goal.files));
  EZ_ASSIGN(const std::string description, whole_description(goal, specs));
  return prompt_with_inputs(goal, description);
}

Status add_goal(Job& job, const Request& request, const Goal& goal, const std::string& check) {
  EZ_ASSIGN(planning::Specs specs, planning::read_specs(goal.files));
  EZ_ASSIGN(const std::string description, whole_description(goal, specs));
  Value rules = Value::Map{{"approve", !goal.yes}};
  if (!goal.agents.empty()) rules.set("agents", Value::List(goal.agents.begin(), goal.agents.end()));
  if (!check.empty()) rules.set("suite", check);
  specs.edits.insert(specs.edits.end(), goal.plan.begin(), goal.plan.end());
  if (!specs.edits.empty()) {
    rules.set("plan", std::move(specs.edits));
    rules.set("complete", !goal.plan.empty() || (specs.complete && strip(goal.description).empty()));
  }
  if (request.budget_microusd > 0) set_within(job.workflow, "budget", "when_exceeded", "fail");
  if (!goal.deadline.empty()) set_within(job.workflow, "budget", "deadline", goal.deadline);
  for (const std::string& name : goal.inputs) add_text_input(job.workflow, name);
  Value task = Value::Map{{"id", "goal"},
                          {"retry", Value::Map{{"max_attempts", kGoalAttempts}, {"max_backoff", "2s"}}},
                          {"agent", agent_value(request.agent)},
                          {"prompt", prompt_with_inputs(goal, description)}};
  job.workflow.set("description", utf8_prefix(headline_of(description), kMaxGoalTitle));
  job.workflow.set("goal", std::move(rules));
  add_reviewer(task, request);
  task.set("timeout", separate_check_time(job.workflow));
  job.workflow.set("tasks", Value::List{task});
  job.notes = std::move(specs.notes);
  return {};
}

}  // namespace ez::jobs
