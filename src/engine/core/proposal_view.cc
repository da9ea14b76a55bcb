#include "core/proposal_view.h"

#include "core/goal_run.h"
#include "orchestration/file/scenarios.h"
#include "orchestration/goal/access.h"
#include "orchestration/goal/launch.h"

namespace ez::core {
namespace {

Value planned_text(const std::string& text) { return text.empty() ? Value() : Value(text); }

Value planned_requirement(const goals::Requirement& one) {
  const std::vector<std::string> scenarios = orchestration::scenarios_of_check(one.check);
  const bool is_access = goals::is_access(one);  // its `test` is only the fixture
  const std::string check = is_access ? std::string(goals::kAccessCommand) : one.check;
  return Value::Map{{"id", one.id},
                    {"text", one.text},
                    {"how", planned_text(one.how)},
                    {"test", is_access ? Value() : planned_text(one.test)},
                    {"check", scenarios.empty() ? planned_text(check) : Value()},
                    {"scenarios", Value::List(scenarios.begin(), scenarios.end())},
                    {"proposed_by", proposer_view(one)}};
}

}  // namespace

Value design_view(const goals::Goal& goal) {
  const goals::Design& design = goal.design;
  if (design.stack.empty()) return {};
  return Value::Map{
      {"stack", design.stack},
      {"text", planned_text(design.text)},
      {"accounts", design.accounts},
      {"environment", planned_text(design.environment)},
      {"access", design.access},
      {"skeleton", design.skeleton == goals::kNone ? Value() : Value(goal.steps[design.skeleton].id)}};
}

Value proposer_view(const goals::Requirement& requirement) {
  return goals::is_proposed_by_ez(requirement) ? Value("ez") : Value();
}

void add_proposal_view(Value& change, const goals::Goal& goal, const goals::Goal& planned) {
  if (Value design = design_view(planned); design != design_view(goal))
    change.set("design", std::move(design));
  Value::List requirements;
  for (std::size_t i = 0; i < planned.requirements.size(); ++i) {
    Value one = planned_requirement(planned.requirements[i]);
    const bool is_new = i >= goal.requirements.size();
    if (planned.requirements[i].state == goals::Standing::kDropped ||
        (!is_new && one == planned_requirement(goal.requirements[i])))
      continue;
    one.set("new", is_new);
    if (planned.requirements[i].of_job) one.set("example", to_text(planned.requirements[i].example));
    if (!is_new && goal.requirements[i].text != planned.requirements[i].text)
      one.set("was", goal.requirements[i].text);
    requirements.push_back(std::move(one));
  }
  change.set("requirements", std::move(requirements));
  Value::List tasks;
  for (std::size_t i = goal.steps.size(); i < planned.steps.size(); ++i) {
    const goals::Step& step = planned.steps[i];
    if (step.role != goals::Role::kWork || step.outcome != goals::Outcome::kOpen) continue;
    Value::List ids;
    for (const goals::Index index : step.requirements) ids.emplace_back(planned.requirements[index].id);
    tasks.push_back(Value::Map{{"id", step.id}, {"title", step.title}, {"requirements", std::move(ids)}});
  }
  change.set("tasks", std::move(tasks));
}

}  // namespace ez::core
