#include "orchestration/goal/plan_steps.h"

#include <algorithm>

#include "orchestration/file/scenarios.h"
#include "orchestration/goal/design.h"
#include "orchestration/goal/jobs.h"
#include "orchestration/goal/test_writers.h"

namespace ez::orchestration::goals {

void add_check_step(Goal& goal, Index index, std::string_view implementer, const std::string& head,
                    Index sibling) {
  Requirement& requirement = goal.requirements[index];
  Step step;
  step.role = Role::kCheck;
  step.id = "check-";
  for (const char c : requirement.id)
    step.id += c == '.' ? '-' : c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  step.title = (requirement.check.empty() ? "Write the check of " : "Try the check of ") + requirement.id;
  if (requirement.check.empty() && !requirement.test.empty()) {
    step.title = std::string(kRelayTitle) + requirement.id;
    step.dependencies = {ask_for_test(goal, index, implementer, sibling)};
  } else if (requirement.check.empty()) {
    step.agent = other_agent(goal, implementer);
  }
  // Tasks are made from the step, which does not change when the requirement does.
  if (!scenarios_of_check(requirement.check).empty()) step.run = requirement.check;
  step.requirements = {index};
  step.milestone = requirement.milestone;
  step.commit = requirement.guard ? head : requirement.base;
  requirement.check_step = goal.add_step(std::move(step));
}

// A task that may have begun with the earlier check is replaced; one that waits for its check waits on.
void renew_check(Goal& goal, Index index, const std::string& head) {
  Requirement& requirement = goal.requirements[index];
  const Index earlier = requirement.check_step;
  const bool was_accepted = std::exchange(requirement.accepted, false);
  requirement.state = Standing::kOpen;
  requirement.set_aside = requirement.awaits_verdict = false;
  requirement.awaits_repair = requirement.passed_alone = false;
  requirement.note.clear();
  requirement.probe = requirement.verdict = {};
  if (earlier != kNone) drop_step(goal, earlier, "the check is written anew");
  if (requirement.of_job) {
    // A job that is under way keeps its work, and a further one follows it.
    for (const Index owner : open_owners(goal, index)) remove_requirement(goal.steps[owner], index);
    requirement.example = Example::kMissing;
    for (ExampleFile& file : goal.explored.examples) std::erase(file.requirements, requirement.id);
    requirement.guard = requirement.guard && !requirement.check.empty();
    requirement.of_job = requirement.check.empty();
    if (requirement.of_job) return;
  }
  const std::vector<Index> owners = open_owners(goal, index);
  add_check_step(goal, index, owners.empty() ? "" : std::string(goal.steps[owners[0]].agent), head);
  for (const Index owner : owners) {
    if (was_accepted) {
      add_work(goal, goal.steps[owner], owner, head);
    } else {
      std::ranges::replace(goal.steps[owner].checks, earlier, goal.requirements[index].check_step);
    }
  }
}

bool lost_its_check(const Goal& goal, const Requirement& requirement) {
  return !requirement.accepted && requirement.check_step != kNone &&
         goal.steps[requirement.check_step].outcome != Outcome::kOpen;
}

Index add_work(Goal& goal, Step step, Index replaced, const std::string& head) {
  step.outcome = Outcome::kOpen;
  step.note.clear();
  step.replaced_by.clear();
  step.checks.clear();
  step.beside = step.drafting = false;
  step.left.clear();
  prepare_job(goal, step);
  for (const Index index : step.requirements) {
    if (goal.requirements[index].check_step == kNone && !goal.requirements[index].of_job)
      add_check_step(goal, index, step.agent, head, step.requirements[0]);
    Requirement& requirement = goal.requirements[index];
    requirement.set_aside = false;
    if (requirement.state == Standing::kUncheckable) requirement.state = Standing::kOpen;
    if (!requirement.of_job) step.checks.push_back(requirement.check_step);
  }
  const Index added = goal.add_step(std::move(step));
  if (replaced != kNone && goal.steps[replaced].outcome != Outcome::kDone) {
    drop_step(goal, replaced, "replaced by " + goal.steps[added].id);
    goal.steps[replaced].replaced_by.push_back(added);
  }
  assign_design(goal, added);
  return added;
}

void remove_requirement(Step& task, Index requirement) {
  const auto place = std::ranges::find(task.requirements, requirement) - task.requirements.begin();
  if (place < std::ssize(task.checks)) task.checks.erase(task.checks.begin() + place);
  std::erase(task.requirements, requirement);
}

std::vector<Index> open_owners(const Goal& goal, Index requirement) {
  std::vector<Index> owners;
  for (Index i = 0; i < goal.steps.size(); ++i) {
    const Step& step = goal.steps[i];
    if (step.role == Role::kWork && step.outcome == Outcome::kOpen &&
        std::ranges::count(step.requirements, requirement) != 0)
      owners.push_back(i);
  }
  return owners;
}

void drop_step(Goal& goal, Index index, const std::string& why) {
  Step& step = goal.steps[index];
  if (step.outcome == Outcome::kDone || step.outcome == Outcome::kDropped) return;
  step.outcome = Outcome::kDropped;
  if (step.note.empty()) step.note = why;
}

}  // namespace ez::orchestration::goals
