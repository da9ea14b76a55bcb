#include "orchestration/goal/repairs.h"

#include <algorithm>
#include <set>

#include "base/name_list.h"
#include "base/shortened.h"
#include "base/value_members.h"
#include "orchestration/file/scenarios.h"
#include "orchestration/goal/bookkeeping.h"
#include "orchestration/goal/reasons.h"

namespace ez::orchestration::goals {
namespace {

constexpr std::int64_t kMaxRepairs = 2;  // of one requirement; then the planner is asked
constexpr std::size_t kMaxRequirementsOfRepair = 10;
constexpr std::size_t kMaxCauseBytes = 64;

const Value& cause_of(const Requirement& requirement) { return member_at(requirement.verdict, "broken_by"); }

void leave_to_planner(Goal& goal, Requirement& requirement) {
  requirement.awaits_repair = false;
  add_reason(goal, "broken", "",
             requirement.id +
                 (requirement.has_held || !goal.products ? " no longer holds\n" : " does not hold\n") +
                 requirement.note);
}

// Those that the same merge broke, and that no task works on.
Step next_repair(const Goal& goal) {
  Step repair;
  const std::vector<bool> live = live_steps(goal);
  std::set<Index> owned;
  for (Index i = 0; i < goal.steps.size(); ++i) {
    const Step& step = goal.steps[i];
    if (!live[i] || step.role != Role::kWork) continue;
    if (step.repairs) return repair;
    owned.insert(step.requirements.begin(), step.requirements.end());
  }
  std::size_t scenarios = 0;
  for (Index i = 0; i < goal.requirements.size() && repair.checks.size() < kMaxRequirementsOfRepair; ++i) {
    const Requirement& one = goal.requirements[i];
    if (!one.awaits_repair || one.awaits_verdict || one.set_aside || !is_in_force(one) || owned.contains(i))
      continue;
    if (!repair.checks.empty() && cause_of(one) != cause_of(goal.requirements[repair.requirements[0]]))
      continue;
    scenarios += scenarios_of_check(one.check).size();
    if (scenarios > kMaxScenarios) break;
    repair.requirements.push_back(i);
    repair.checks.push_back(one.check_step);
  }
  return repair;
}

}  // namespace

std::optional<std::string> last_passed(const Requirement& requirement) {
  const Value& verdict = requirement.verdict;
  const Value& commit = member_at(verdict, verdict.bool_or("passed", false) ? "commit" : "last_passed");
  return commit.is_string() ? std::optional(commit.as_string()) : std::nullopt;
}

std::string take_cause(Requirement& requirement, const Value& cause) {
  const std::string commit = shortened(cause.string_or("commit", ""), kMaxCauseBytes);
  const std::string task = shortened(cause.string_or("task", ""), kMaxCauseBytes);
  requirement.awaits_repair = !commit.empty() && requirement.repairs < kMaxRepairs;
  if (commit.empty()) return "";
  requirement.verdict.set("broken_by", Value::Map{{"commit", commit}, {"task", task}});
  const std::string since =
      "since commit " + commit.substr(0, 12) + (task.empty() ? "" : ", the merge of " + task) + ", ";
  requirement.note.insert(0, since);
  return since;
}

void repair_without_cause(Goal& goal, Requirement& requirement) {
  requirement.awaits_repair = requirement.repairs < kMaxRepairs;
  if (!requirement.awaits_repair) leave_to_planner(goal, requirement);
}

void begin_repair(Goal& goal) {
  if (goal.stop != Stop::kNot || std::ranges::none_of(goal.requirements, &Requirement::awaits_repair) ||
      has_open(goal, Role::kVerify))
    return;
  Step repair = next_repair(goal);
  // A repair that an edit has dropped counts too.
  const auto is_used_up = [&](Index index) { return goal.requirements[index].repairs >= kMaxRepairs; };
  if (goal.steps.size() >= kMaxPlanSteps || std::ranges::any_of(repair.requirements, is_used_up)) {
    for (const Index index : std::exchange(repair.requirements, {}))
      leave_to_planner(goal, goal.requirements[index]);
  }
  if (repair.requirements.empty()) return;
  std::vector<std::string> ids;
  for (const Index index : repair.requirements) {
    ++goal.requirements[index].repairs;
    ids.push_back(goal.requirements[index].id);
  }
  const Requirement& first = goal.requirements[repair.requirements[0]];
  repair.repairs = true;
  repair.id = "repair-" + std::to_string(std::ranges::count_if(goal.steps, &Step::repairs) + 1);
  repair.title = "Repair " + name_list(ids);
  repair.prompt = repair.title + ".";  // briefs.h adds the rest
  repair.commit = cause_of(first).string_or("commit", "");
  repair.milestone = first.milestone;
  repair.agent = goal.agents.front();
  const Index culprit = goal.find_step(cause_of(first).string_or("task", ""));
  if (culprit != kNone && goal.steps[culprit].role == Role::kWork &&
      goal.steps[culprit].outcome == Outcome::kDone) {
    const Step& merged = goal.steps[culprit];
    repair.dependencies = {culprit};
    repair.review = merged.review;
    if (!merged.agent.empty()) repair.agent = merged.agent;
  }
  goal.add_step(std::move(repair));
}

void end_repair(Goal& goal, Index index) {
  const Step& step = goal.steps[index];
  if (!step.repairs) return;
  if (goal.stop != Stop::kNot && step.outcome != Outcome::kDone) return;  // the next run goes on with it
  for (Requirement& requirement : goal.requirements) {
    if (!requirement.awaits_repair || !is_in_force(requirement)) continue;
    if (step.outcome == Outcome::kDone) {
      requirement.awaits_verdict = true;
      requirement.outdated_steps = std::ssize(goal.steps);
    } else if (cause_of(requirement).string_or("commit", "") == step.commit) {
      leave_to_planner(goal, requirement);
    }
  }
}

}  // namespace ez::orchestration::goals
