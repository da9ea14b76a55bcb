// The workflows of `ez do` and of a watched issue.
#include "expression/expression.h"
#include "jobs/workflows.h"
#include "orchestration/applied_check.h"
#include "orchestration/baseline.h"
#include "orchestration/review_job.h"
#include "prompts/prompts.h"

namespace ez::jobs {
namespace {

Value task_defaults(int attempts) {
  return Value::Map{{"on_failure", "fail"}, {"retry", Value::Map{{"max_attempts", attempts}}}};
}

// Before an agent is paid: can the check run here, and does it pass?
Value baseline_task(const std::string& check, const std::string& asked) {
  return Value::Map{
      {"id", orchestration::kBaselineTask},
      {"workspace", "read"},
      {"retry", Value::Map{{"max_attempts", 1}, {"lost", "retry"}}},
      {"env", Value::Map{{"CHECK", Template::escape(check)}, {"ASKED", Template::escape(asked)}}},
      {"run", orchestration::kBaselineMark}};
}

// `prompt` is a template.
Value change_task(const Request& request, const Change& change, const std::string& prompt,
                  const std::string& check) {
  const std::string& verify = change.verify.empty() ? check : change.verify;
  Value task = Value::Map{{"id", change.id},
                          {"agent", agent_value(request.agent)},
                          {"prompt", prompt},
                          {"verify", Template::escape(verify.empty() ? "true" : verify)}};
  Value::List after(change.after.begin(), change.after.end());
  if (!check.empty()) after.emplace(after.begin(), orchestration::kBaselineTask);
  if (!after.empty()) task.set("dependencies", std::move(after));
  add_reviewer(task, request);
  return task;
}

}  // namespace

void add_checked_tasks(Value& workflow, Value::List tasks, const std::string& check,
                       const std::string& asked) {
  if (!check.empty()) {
    // The same script as the tasks' check, so that it runs once.
    workflow.set("gate", Template::escape(check));
    tasks.insert(tasks.begin(), baseline_task(check, asked));
  }
  workflow.set("defaults", task_defaults(2));
  set_within(workflow, "defaults", "timeout", separate_check_time(workflow));
  workflow.set("tasks", std::move(tasks));
}

void set_pull_request_title(Value& workflow, const Request& request, const std::string& asked) {
  if (!request.pull_request) return;
  set_within(workflow, "publish", "pull_request",
             Value::Map{{"title", Template::escape(asked.substr(0, asked.find('\n')))}});
}

void add_changes(Value& workflow, const Request& request, const Changes& changes, const std::string& check) {
  Value::List tasks;
  std::string asked;
  for (Change change : changes) {
    if (change.id.empty()) change.id = "change" + (tasks.empty() ? "" : std::to_string(tasks.size() + 1));
    tasks.push_back(change_task(request, change, Template::escape(change.sentence), check));
    if (!change.fixes.empty()) {
      set_within(workflow, "inputs", orchestration::kFixedFinding,
                 Value::Map{{"type", "string"}, {"default", change.fixes}});
      if (!check.empty()) tasks.back().set("proof", "red-green");
    }
    // One that fails must not stop the others.
    if (changes.size() > 1) tasks.back().set("on_failure", "pause");
    asked += change.sentence + "\n";
  }
  set_pull_request_title(workflow, request, asked);
  add_checked_tasks(workflow, std::move(tasks), check, asked);
}

void add_issue(Value& workflow, const Request& request, const Issue& issue, const std::string& check) {
  add_text_input(workflow, "title");
  add_text_input(workflow, "body");
  set_within(workflow, "publish", "pull_request", Value::Map{});
  if (!issue.reviewers.empty()) {
    set_within(workflow, "publish", "follow_up",
               Value::Map{{"allow", Value::List(issue.reviewers.begin(), issue.reviewers.end())}});
  }
  Change change;
  change.id = "change";
  const std::string prompt =
      "${{ inputs.title }}\n\n${{ inputs.body }}\n\n" + prompts::text("issues/resolve");
  add_checked_tasks(workflow, {change_task(request, change, prompt, check)}, check, "");
}

void add_merge_check(Value& workflow, const std::string& check) {
  add_text_input(workflow, "commit");
  for (const std::string_view name : {std::string_view("base"), orchestration::kAcceptedWorks})
    set_within(workflow, "inputs", name, Value::Map{{"type", "string"}, {"default", ""}});
  workflow.set("base", "${{ inputs.commit }}");
  workflow.set("defaults", task_defaults(1));
  set_within(workflow, "defaults", "timeout", separate_check_time(workflow));
  const Value task = Value::Map{{"id", "check"},
                                {"run", orchestration::kApplyMark},
                                {"verify", Template::escape(check.empty() ? "true" : check)}};
  workflow.set("tasks", Value::List{task});
}

}  // namespace ez::jobs
