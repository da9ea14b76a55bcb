// The edits of tasks.
#include <algorithm>
#include <cmath>

#include "base/name_list.h"
#include "base/value_members.h"
#include "orchestration/file/scenarios.h"
#include "orchestration/goal/access.h"
#include "orchestration/goal/bookkeeping.h"
#include "orchestration/goal/design.h"
#include "orchestration/goal/plan_edit.h"
#include "orchestration/goal/plan_steps.h"
#include "orchestration/goal/test_files.h"
#include "orchestration/publishing.h"

namespace ez::orchestration::goals {
namespace {

Result<Step> read_task(const PlanEdit& edit) {
  Step step;
  step.id = edit.id;
  step.title = edit.text("title").empty() ? "" : excerpt(edit.text("title"));
  step.prompt = edit.text("prompt");
  step.run = edit.text("run");
  step.verify = edit.text("verify");
  step.size = edit.text("size");
  if (step.prompt.empty() == step.run.empty()) return refused_edit("a task has either `prompt` or `run`");
  EZ_ASSIGN(step.milestone, edit.milestone());
  if (step.run.empty()) {
    EZ_ASSIGN(step.agent, edit.agent());
    step.review = edit.given.bool_or("review", false);
    step.candidates = edit.given.int_or("candidates", 0);
    if (const Value* usd = edit.given.find("budget_usd"))
      step.budget_microusd = usd->is_int() ? usd->as_int() * 1'000'000 : std::llround(usd->as_double() * 1e6);
  }
  for (const Value& name : edit.names("requirements")) {
    EZ_ASSIGN(const Index index, edit.requirement_named(name.as_string()));
    if (awaits_access_fixture(edit.goal, edit.goal.requirements[index])) continue;  // it needs all tasks
    if (std::ranges::count(step.requirements, index) == 0) step.requirements.push_back(index);
    if (step.milestone == kNone) step.milestone = edit.goal.requirements[index].milestone;
  }
  for (const Value& name : edit.names("dependencies")) {
    EZ_ASSIGN(const Index index, edit.task_named(name.as_string()));
    step.dependencies.push_back(index);
  }
  EZ_TRY(read_skeleton(edit, step));
  if (!step.verify.empty() && step.verify != "true" &&
      std::ranges::any_of(step.requirements, [&](Index one) { return edit.goal.requirements[one].of_job; }))
    return refused_edit("a task with requirements of a job is checked by their tests, and takes no `verify`");
  if (step.requirements.empty() && step.verify.empty() && !step.skeleton)
    return refused_edit("task " + edit.id +
                        " needs `requirements` or `verify`: nothing would check its work");
  return step;
}

bool waits_for(const Goal& goal, const Step& step, Index other) {
  std::vector<bool> seen(goal.steps.size());
  std::vector<Index> open = step.dependencies;
  while (!open.empty()) {
    const Index index = open.back();
    open.pop_back();
    if (index == other) return true;
    if (seen[index]) continue;
    seen[index] = true;
    const Step& needed = goal.steps[index];
    for (const auto* more : {&needed.dependencies, &needed.replaced_by})
      open.insert(open.end(), more->begin(), more->end());
  }
  return false;
}

Status can_have_checks(const Goal& goal, const Step& step, Index replaced) {
  std::size_t scenarios = 0;
  for (const Index index : step.requirements) {
    const Requirement& requirement = goal.requirements[index];
    if (lost_its_check(goal, requirement))
      return refused_edit("requirement " + requirement.id + " has no usable check; use rewrite_check first");
    if (!requirement.of_job) EZ_TRY(can_own_test(goal, requirement.test, {replaced}));
    scenarios += scenarios_of_check(requirement.check).size();
  }
  if (scenarios <= kMaxScenarios) return {};
  return refused_edit("the requirements of one task have at most " + std::to_string(kMaxScenarios) +
                      " scenarios");
}

}  // namespace

Result<std::string> add_task(const PlanEdit& edit) {
  if (edit.goal.find_step(edit.id) != kNone) return refused_edit("there is a task " + edit.id + " already");
  // A copy of the task gets a dash and a number behind its id.
  if ((edit.id + "-").starts_with(kPublishingPrefix))
    return refused_edit("the id of a task does not begin with `pr-`");
  EZ_ASSIGN(Step step, read_task(edit));
  Index replaced = kNone;
  if (edit.given.find("replaces") != nullptr) {
    EZ_ASSIGN(replaced, edit.task_named(edit.text("replaces")));
    if (waits_for(edit.goal, step, replaced))
      return refused_edit(edit.id + " cannot replace " + edit.text("replaces") +
                          ", because it waits for that task");
  }
  EZ_TRY(can_have_checks(edit.goal, step, replaced));
  std::vector<std::string> owned;
  for (const Index index : step.requirements) owned.push_back(edit.goal.requirements[index].id);
  const std::string line = "+ task " + edit.id + (owned.empty() ? "" : " for " + name_list(owned)) +
                           (replaced == kNone ? "" : ", in place of " + edit.text("replaces")) + ": " +
                           excerpt(!step.title.empty() ? step.title : step.prompt + step.run);
  add_work(edit.goal, std::move(step), replaced, edit.editor.head);
  return line;
}

Result<std::string> add_area(const PlanEdit& edit) {
  Goal planned = edit.goal;
  Value::List ids;
  std::size_t number = 0;
  for (const Value& text : edit.names("requirements")) {
    const std::string id = next_requirement_id(planned, number);
    Value requirement = Value::Map{{"edit", "add_requirement"}, {"id", id}, {"text", text}};
    for (const char* key : {"test", "milestone"}) requirement.set(key, member_at(edit.given, key));
    EZ_TRY(apply_edit(planned, requirement, edit.editor));
    ids.emplace_back(id);
  }
  Value task = Value::Map{{"edit", "add_task"}, {"requirements", std::move(ids)}};
  for (const char* key : {"id", "title", "dependencies"}) task.set(key, member_at(edit.given, key));
  task.set("prompt", edit.text(edit.text("prompt").empty() ? "title" : "prompt"));
  EZ_ASSIGN(std::string line, apply_edit(planned, task, edit.editor));
  edit.goal = std::move(planned);
  return line;
}

Result<std::string> retry_task(const PlanEdit& edit) {
  EZ_ASSIGN(const Index index, edit.task_named(edit.id));
  Step copy = edit.goal.steps[index];
  if (copy.outcome != Outcome::kFailed)
    return refused_edit("task " + edit.id + " has not failed; it is " + std::string(to_text(copy.outcome)));
  if (!copy.prompt.empty()) {
    if (edit.given.find("agent") != nullptr) {
      EZ_ASSIGN(copy.agent, edit.agent());
    }
    copy.review = edit.given.bool_or("review", copy.review);
    if (!edit.text("hint").empty()) copy.prompt += "\n\n" + edit.text("hint");
  }
  std::erase_if(copy.requirements, [&](Index one) { return !is_in_force(edit.goal.requirements[one]); });
  if (copy.requirements.empty() && copy.verify.empty() && !copy.skeleton)
    return refused_edit("the requirements of task " + edit.id + " are waived or dropped; drop it");
  EZ_TRY(can_have_checks(edit.goal, copy, index));
  return "~ task " + edit.id + " is tried again as " +
         edit.goal.steps[add_work(edit.goal, std::move(copy), index, edit.editor.head)].id;
}

Result<std::string> drop_task(const PlanEdit& edit) {
  EZ_ASSIGN(const Index index, edit.task_named(edit.id));
  if (edit.goal.steps[index].outcome == Outcome::kDone) return "= task " + edit.id + " is done and stays";
  if (index == edit.goal.design.skeleton && edit.editor.authority == Authority::kPlanner)
    return refused_edit("only a person drops the skeleton; retry or replace it");
  drop_step(edit.goal, index, edit.text("reason"));
  return "- task " + edit.id + ": " + excerpt(edit.text("reason"));
}

}  // namespace ez::orchestration::goals
