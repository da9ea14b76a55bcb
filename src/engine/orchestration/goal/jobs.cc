#include "orchestration/goal/jobs.h"

#include <algorithm>
#include <set>

#include "base/value_members.h"
#include "orchestration/goal/bookkeeping.h"
#include "orchestration/goal/plan_steps.h"
#include "orchestration/goal/starter.h"
#include "orchestration/goal/test_files.h"
#include "orchestration/goal/waves.h"

namespace ez::orchestration::goals {
namespace {

// Whose requirement the edit takes; null: there is none.
Value failed_job_of(const PlanEdit& edit) {
  const auto is_taken = [&](Index index) {
    return std::ranges::count(edit.names("takes"), Value(edit.goal.requirements[index].id)) != 0;
  };
  for (const Step& step : edit.goal.steps) {
    if (step.is_job && step.outcome == Outcome::kFailed && std::ranges::any_of(step.requirements, is_taken))
      return step.id;
  }
  return {};
}

Status can_add_job(const PlanEdit& edit) {
  if (!edit.goal.knows_jobs) return refused_without_jobs();
  if (!has_jobs(edit.goal) && unbegun_starter(edit.goal) == nullptr)
    return refused_edit("add_job follows use_starter in the first plan; other goals have add_area");
  if (starter_test_command(edit.goal, {}).empty())
    return refused_edit("a job needs a starter with `test_file`; use add_area");
  if (!edit.names("sections").empty())
    return refused_edit("only a planner names `sections`; give their texts as `requirements`");
  if (can_be_test_path(edit.text("test"))) return {};
  return refused_edit("`test` is a path from the top of the repository, such as tests/orders.test.js");
}

// An id that a dropped requirement had may still be in the names of tests.
std::size_t highest_requirement_number(const Goal& goal) {
  std::size_t highest = 0;
  for (const Requirement& one : goal.requirements) {
    const std::size_t number = one.id.starts_with('R') ? std::strtoull(one.id.c_str() + 1, nullptr, 10) : 0;
    if (number < 100 * kMaxRequirements) highest = std::max(highest, number);
  }
  return highest;
}

Result<Value::List> add_job_requirements(const PlanEdit& edit) {
  Value::List ids = edit.names("takes");
  std::size_t number = highest_requirement_number(edit.goal);
  for (const Value& text : edit.names("requirements")) {
    ids.emplace_back(next_requirement_id(edit.goal, number));
    EZ_TRY(apply_edit(edit.goal, Value::Map{{"edit", "add_requirement"}, {"id", ids.back()}, {"text", text}},
                      edit.editor));
  }
  for (const Value& id : ids) {
    EZ_ASSIGN(const Index index, edit.requirement_named(id.as_string()));
    Requirement& one = edit.goal.requirements[index];
    if (one.check_step != kNone) continue;  // that check stays in force
    one.of_job = true;
    if (one.test.empty()) one.test = edit.text("test");
  }
  return ids;
}

Index last_planner(const Goal& goal) {
  const auto found = std::ranges::find(goal.steps.rbegin(), goal.steps.rend(), Role::kPlan, &Step::role);
  return found == goal.steps.rend() ? kNone : static_cast<Index>(goal.steps.rend() - found - 1);
}

std::string own_tests_command(const Goal& goal, const Step& job) {
  std::set<std::string> paths;
  if (!job.examples.empty() && !job.requirements.empty()) paths.insert(job.examples);
  for (const Index index : job.requirements) {
    if (goal.requirements[index].of_job) paths.insert(goal.requirements[index].test);
  }
  return paths.empty() ? "true" : starter_test_command(goal, {paths.begin(), paths.end()});
}

// A job waits for those of earlier plans, whose code it may have to change, and for one with its test file.
void order_after_open_jobs(Goal& goal, Index added, const std::vector<bool>& live) {
  Step& job = goal.steps[added];
  for (Index i = 0; i < live.size(); ++i) {
    Step& other = goal.steps[i];
    if (!other.is_job || !live[i]) continue;
    if (unbegun_starter(goal) != nullptr) job.runs_suite = other.runs_suite = false;
    if ((i < goal.tests.begun_steps || other.verify == job.verify) &&
        std::ranges::count(job.dependencies, i) == 0)
      job.dependencies.push_back(i);
  }
}

}  // namespace

bool has_jobs(const Goal& goal) { return goal.design.starter.bool_or("jobs", false); }

Error refused_without_jobs() {
  return refused_edit("jobs need a run that this version has started, on all members of a cluster");
}

Result<std::string> add_job(const PlanEdit& edit) {
  EZ_TRY(can_add_job(edit));
  Goal planned = edit.goal;
  planned.design.starter.set("jobs", true);
  EZ_ASSIGN(Value::List ids, add_job_requirements({planned, edit.given, edit.editor, edit.id}));
  Value task = Value::Map{{"edit", "add_task"}, {"requirements", std::move(ids)}, {"verify", "true"}};
  for (const char* key : {"id", "title", "dependencies"}) task.set(key, member_at(edit.given, key));
  task.set("prompt", edit.text(edit.text("prompt").empty() ? "title" : "prompt"));
  task.set("replaces", failed_job_of(edit));
  EZ_ASSIGN(std::string line, apply_edit(planned, task, edit.editor));
  const Index added = planned.find_step(edit.id);
  Step& job = planned.steps[added];
  job.is_job = job.runs_suite = true;
  if (edit.editor.authority != Authority::kPerson) job.origin = last_planner(planned);
  order_after_open_jobs(planned, added, live_steps(edit.goal));
  edit.goal = std::move(planned);
  return line;
}

Status take_over_from_job(const PlanEdit& edit, Requirement& requirement) {
  if (edit.editor.authority != Authority::kPerson || !has_jobs(edit.goal) || requirement.test.empty())
    return refused_edit("only a person says `example`, with `test`, in a goal that has jobs");
  requirement.of_job = true;
  requirement.guard = false;
  requirement.accepted = requirement.awaits_verdict = !requirement.check.empty();
  if (!requirement.accepted) return {};
  requirement.probe = Value::Map{{"written_by", requirement.writer}, {"untried", true}};
  // The text of a failing example is not carried over, so a judge writes another.
  for (const Example kept : {Example::kPasses, Example::kImpossible}) {
    if (edit.text("example") == to_text(kept)) requirement.example = kept;
  }
  return {};
}

void prepare_job(const Goal& goal, Step& task) {
  const auto of_jobs = std::ranges::stable_partition(
      task.requirements, [&](Index index) { return !goal.requirements[index].of_job; });
  if (of_jobs.empty() && !task.is_job) return;
  const bool was_job = std::exchange(task.is_job, true);
  // What a merge has refused is best tried with the whole suite.
  task.runs_suite = task.runs_suite || !was_job || !task.verify.empty();
  task.verify = own_tests_command(goal, task);
}

void take_own_tests(const Goal& goal, const Step& job, Requirement& requirement) {
  requirement.accepted = true;
  requirement.check = starter_test_command(goal, {requirement.test});
  requirement.writer = job.agent;
  requirement.example = Example::kMissing;
  requirement.older_steps = std::ssize(goal.steps);
  requirement.probe = Value::Map{{"task", job.id}, {"written_by", job.agent}, {"untried", true}};
}

bool is_checked_beside_jobs(const Goal& goal, const Step& step) {
  return has_jobs(goal) && writes_starter(step) && goal.design.starter.string_or("name", "") != kOwnStarter;
}

void begin_baseline(Goal& goal, const std::string& commit) {
  goal.steps[add_own_step(goal, Role::kVerify, "Run the starter's tests")].commit = commit;
}

}  // namespace ez::orchestration::goals
