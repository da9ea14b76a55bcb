#include "engine/goal_items.h"

#include <algorithm>
#include <set>

#include "base/clock.h"
#include "base/display_text.h"
#include "base/json.h"
#include "base/untrusted.h"
#include "core/budget.h"
#include "core/goal_evidence.h"
#include "core/goal_run.h"
#include "core/goal_sync.h"
#include "core/goal_view.h"
#include "core/task_label.h"
#include "engine/dispute_items.h"
#include "engine/goal_context.h"
#include "engine/job_items.h"
#include "engine/test_items.h"
#include "engine/work_item.h"
#include "orchestration/file/scenarios.h"
#include "orchestration/goal/briefs.h"
#include "orchestration/goal/check_sequence.h"
#include "orchestration/goal/exploration.h"
#include "orchestration/goal/exploration_brief.h"
#include "orchestration/goal/repairs.h"
#include "orchestration/goal/requirements_file.h"
#include "orchestration/goal/starter.h"
#include "orchestration/goal/sync.h"
#include "orchestration/goal/test_writers.h"
#include "orchestration/goal/waves.h"
#include "prompts/prompts.h"

namespace ez::engine {
namespace {

namespace goals = orchestration::goals;

constexpr std::size_t kMaxRecordedDescription = 64 * 1024;

// Without what the task itself has spent: a session is sent a prompt again that has changed.
std::string means_text(const core::Run& run, std::uint32_t task) {
  std::string text;
  if (run.budget_microusd != 0) {
    std::int64_t left = run.budget_microusd - run.cost_microusd;
    if (run.costs) {
      for (const auto& [key, sum] : *run.costs) left += key.task == task ? sum.microusd : 0;
    }
    text = core::dollars(left / 10'000 * 10'000) + " of the budget were left before this round. ";
  }
  return run.deadline_ms == 0 ? text : text + "The deadline is " + format_time(run.deadline_ms) + ".";
}

protocol::GoalWork check_request(const goals::Goal& goal, const goals::Step& step) {
  if (goals::relays_test(step)) return {.relayed = relayed_verdict(goal, step)};
  const goals::Requirement& requirement = goal.requirements[step.requirements[0]];
  return {.commit = step.commit,
          .requirement = requirement.id,
          .script = step.agent.empty() ? requirement.check : "",
          .may_hold = requirement.guard,
          .has_held = requirement.has_held && step.agent.empty(),
          .is_optional = requirement.is_optional,
          .test = demanded_tests(requirement)};
}

// Whether the requirement's check has to fail as long as no task but `asking` has begun to work on it. A
// check that the goal was started with is a person's own measure, and scenarios are recorded with their task.
bool must_still_fail(const core::Run& run, goals::Index index, const goals::Step& asking) {
  const goals::Goal& goal = *run.goal;
  const goals::Requirement& requirement = goal.requirements[index];
  if (!requirement.accepted || requirement.of_job || requirement.guard || requirement.gradual ||
      requirement.has_held)
    return false;
  if (!requirement.test.empty() && !requirement.test_pending) return false;  // a task has passed its file
  const goals::Step& check = goal.steps[requirement.check_step];
  const auto first_plan = std::ranges::find(goal.steps, goals::Role::kPlan, &goals::Step::role);
  if (!check.run.empty() || (check.agent.empty() && goal.steps.begin() + requirement.check_step < first_plan))
    return false;
  for (goals::Index i = 0; i < std::min<std::size_t>(goal.steps.size(), run.tasks.size()); ++i) {
    const goals::Step& step = goal.steps[i];
    if (&step != &asking && std::ranges::count(step.checks, requirement.check_step) != 0 &&
        (run.tasks[i].attempt > 0 || step.outcome == goals::Outcome::kDone) &&
        run.tasks[i].get().error.code != "CHECK_REFUSED")
      return false;
  }
  return true;
}

protocol::GoalWork verify_request(const core::Run& run, const goals::Step& step) {
  const goals::Goal& goal = *run.goal;
  Value::List checks;
  for (const goals::Index index : step.requirements) {
    const goals::Requirement& requirement = goal.requirements[index];
    if (!requirement.accepted) continue;
    checks.push_back(Value::Map{{"requirement", requirement.id},
                                {"script", goals::check_script(requirement)},
                                {"must_fail", must_still_fail(run, index, step)},
                                {"test", demanded_tests(requirement)},
                                {"heavy", !requirement.test.empty()},
                                {"held", requirement.state == goals::Standing::kHolds}});
    if (goals::is_read_from_suite(goal, requirement)) checks.back().set("in_suite", true);
    if (requirement.of_job) continue;  // no merge of the goal can have broken it unseen
    const bool after_forced_sync = requirement.awaits_verdict && requirement.verdict.bool_or("passed", false);
    if (!goal.samples ||
        (requirement.state != goals::Standing::kHolds && !requirement.awaits_repair && !after_forced_sync))
      continue;
    checks.back().set("shares", !step.alone && requirement.passed_alone && !requirement.awaits_repair);
    if (const auto green = goals::last_passed(requirement)) checks.back().set("last_passed", *green);
  }
  return {.commit = step.commit,
          .checks = std::move(checks),
          .tests = goals::has_starter(goal) ? project_tests_request(run) : std::nullopt};
}

// The commit on which the task's check was seen to fail, if that runs only new test files; otherwise empty.
std::string red_commit(const core::Run& run, const goals::Step& step) {
  std::string commit;
  if (!step.verify.empty() || step.dispute != goals::kNone) return commit;
  for (const goals::Index index : step.requirements) {
    const goals::Requirement& one = run.goal->requirements[index];
    if (!one.test_pending || one.renewals > 0 || one.rewrites > 0) return {};
    const std::string seen(one.probe.string_or("commit", ""));
    if (!one.probe.bool_or("held_before", true) && (!seen.empty() || run.goal->earlier_runs.empty()))
      commit = seen.empty() ? run.start_commit : seen;
  }
  return commit;
}

// Of the failed task that this one repeats. Another approach begins anew, but a skeleton always keeps it.
Value failed_work(const core::Run& run, std::uint32_t index) {
  const goals::Step& step = run.goal->steps[index];
  for (std::uint32_t i = 0; i < index && !step.agent.empty(); ++i) {
    const goals::Step& earlier = run.goal->steps[i];
    const bool is_same =
        step.skeleton || (!earlier.prompt.empty() && step.prompt.starts_with(earlier.prompt));
    if (is_same && std::ranges::count(earlier.replaced_by, index) != 0 && !earlier.left.empty())
      return Value::Map{{"commit", earlier.left}};
  }
  return {};
}

protocol::GoalWork work_request(const core::Run& run, std::uint32_t own) {
  const goals::Goal& goal = *run.goal;
  const goals::Step& step = goal.steps[own];
  const core::Task& task = run.tasks[own];
  const std::string head = goal.earlier_runs.empty() ? run.head : core::goal_commit(run);
  Value::List must_fail;
  for (const goals::Index index : step.requirements) {
    const goals::Requirement& requirement = goal.requirements[index];
    const bool seen =
        head.empty() || requirement.probe.string_or("commit", "") == head || !task.get().commit.empty();
    if (!seen && !step.drafting && must_still_fail(run, index, step))
      must_fail.push_back(Value::Map{{"requirement", requirement.id},
                                     {"script", goals::check_script(requirement)},
                                     {"must_fail", true},
                                     {"shares", true}});
  }
  std::string red_on = red_commit(run, step);
  if (!red_on.empty() && !must_fail.empty()) red_on = head;  // the work begins only if they fail there
  std::set<std::string_view> files;
  for (const goals::Requirement& requirement : goal.requirements) {
    if (!requirement.source.is_null()) files.insert(requirement.source.string_or("file", ""));
  }
  return {.commit = head,
          .test_files = test_files_request(goal, step),
          .task_text = step.prompt,
          .specifications = std::vector<std::string>(files.begin(), files.end()),
          .tests = project_tests_request(run),
          .must_fail = std::move(must_fail),
          .probed = step.verify.empty(),
          .red_on = std::move(red_on),
          .drafts = step.drafting,
          .failed_work = task.get().commit.empty() ? failed_work(run, own) : Value(),
          .beside = step.beside};
}

// The newest commits of people that the run has merged.
std::vector<std::string> synced_commits(const core::Run& run) {
  constexpr std::size_t kMaxSyncedCommits = 32;
  std::vector<std::string> commits;
  for (std::uint32_t i = run.tasks.size(); i-- > 0 && commits.size() < kMaxSyncedCommits;) {
    const core::Task& task = run.tasks[i];
    if (core::is_sync(run, i) && task.state == core::TaskState::kSucceeded && !task.get().commit.empty())
      commits.emplace_back(task.get().commit);
  }
  return commits;
}

protocol::GoalWork record_request(const core::Run& run) {
  Value::List boxes, scripts;
  for (const goals::Requirement& requirement : run.goal->requirements) {
    if (requirement.state != goals::Standing::kDropped && requirement.state != goals::Standing::kWaived) {
      for (const std::string& scenario : orchestration::scenarios_of_check(requirement.check))
        scripts.emplace_back(orchestration::script_path(scenario));
    }
    if (requirement.source.is_null()) continue;
    boxes.emplace_back(requirement.source).set("ticked", requirement.state == goals::Standing::kHolds);
  }
  const std::string description = shortened_in_frames(core::goal_description(run), kMaxRecordedDescription);
  return {.text = goals::requirements_text(*run.goal, description),
          .boxes = std::move(boxes),
          .synced = synced_commits(run),
          .scripts = std::move(scripts)};
}

// For the one commit as which the step lands.
protocol::PlannedMessage planned_message(const core::Run& run, std::uint32_t index) {
  constexpr std::size_t kMaxNamedRequirements = 50, kMaxRequirementWidth = 300;
  const goals::Step& step = run.goal->steps[index];
  std::string listed = step.requirements.empty() ? "" : "Requirements:";
  for (std::size_t i = 0; i < std::min(step.requirements.size(), kMaxNamedRequirements); ++i) {
    const goals::Requirement& one = run.goal->requirements[step.requirements[i]];
    listed += "\n- " + one.id + ": " + clipped(printable(one.text), kMaxRequirementWidth);
  }
  if (step.requirements.size() > kMaxNamedRequirements)
    listed += "\n- and " + std::to_string(step.requirements.size() - kMaxNamedRequirements) + " more";
  return {step.title, core::task_label(run, index), listed};
}

// The replay after a fix also takes the last explorer's pictures again.
protocol::GoalWork explorer_request(const core::Run& run, std::uint32_t index) {
  const auto& steps = run.goal->steps;
  protocol::GoalWork work = *protocol::GoalOfItem::read(goals::explore_request(*run.goal, steps[index]));
  if (!steps[index].agent.empty() && !(steps[index].looks && steps[index].origin != goals::kNone))
    return work;
  while (index-- > 0) {
    if (steps[index].role != goals::Role::kExplore) continue;
    for (const auto& artifact : run.tasks[index].get().artifacts) {
      if (!artifact.name.starts_with(goals::kPagePictures) || !artifact.name.ends_with(".json")) continue;
      work.journeys.push_back(Value::Map{{"pictures_of", artifact.sha256}});
      return work;
    }
  }
  return work;
}

protocol::GoalWork request_of_role(const core::Run& run, std::uint32_t index) {
  using enum goals::Role;
  const goals::Goal& goal = *run.goal;
  const goals::Step& step = goal.steps[index];
  switch (step.role) {
    case kPlan:
      return {.state = goals::to_value(goal)};
    case kCheck:
      return check_request(goal, step);
    case kTests:
      return test_writer_request(goal, index);
    case kVerify:
      return verify_request(run, step);
    case kExplore:
      return explorer_request(run, index);
    case kRecord:
      return record_request(run);
    case kWork:
      return work_request(run, index);
    case kSync:
      return {.sources = goals::sync_request(goal)};
    case kDispute:
      return arbiter_request(run, index);
    default:
      return {};
  }
}

void add_sync_merge(protocol::WorkItem& item, const core::Run& run, std::uint32_t index) {
  const std::string branch(parsed_or_null(run.tasks[index].get().output).string_or("name", ""));
  item.run_command = {};
  item.prompt = prompts::text("goal/sync", {{"branch", branch}});  // for the resolver
}

}  // namespace

Status add_goal(protocol::WorkItem& item, const core::Run& run, const core::Lease& lease,
                UntrustedFlow& flow) {
  show_design(item, run, lease.task);
  const goals::Step* step = core::step_of(run, lease.task);
  if (step == nullptr) return {};
  const goals::Goal& goal = *run.goal;
  for (const goals::Index check : step->checks) item.dependencies.erase(goal.steps[check].id);  // in `verify`
  for (const goals::Index needed : step->dependencies) {
    if (core::is_sync(run, needed) || goal.steps[needed].role == goals::Role::kTests ||
        goal.steps[needed].role == goals::Role::kDispute)
      item.dependencies.erase(goal.steps[needed].id);
  }
  if (step->drafting) item.verify = {};
  if (!item.verify.empty()) item.verify = goals::without_repeated_checks(item.verify);
  if (lease.merge) {
    // The record of a milestone is the last one if nothing changes after it.
    protocol::GoalWork merge{.final_tree = step->role == goals::Role::kRecord || !goal.recorded.empty()};
    merge.of_people = step->role == goals::Role::kSync;
    merge.forced = merge.of_people && core::is_forced_sync(run, lease.task);
    if (step->role == goals::Role::kWork) merge.test_versions = test_versions(goal);
    item.goal = protocol::GoalOfItem(std::move(merge));
    if (step->role == goals::Role::kSync) add_sync_merge(item, run, lease.task);
    return {};
  }
  protocol::GoalWork work = request_of_role(run, lease.task);
  work.role = protocol::goal_role_named(to_text(step->role));
  if (step->role == goals::Role::kWork) work.disputable = disputable_checks(run, lease.task);
  add_design_files(work, run, lease.task);
  add_job_work(item, work, run, lease.task);
  if (goal.products && (step->role == goals::Role::kWork || step->role == goals::Role::kRecord))
    work.message = planned_message(run, lease.task);
  if (!step->agent.empty()) {
    EZ_ASSIGN(work.description, flow.render_prompt(*run.workflow->registered->definition->tasks[0].prompt));
    work.description += later_wishes_text(goal, step->role);
  }
  item.goal = protocol::GoalOfItem(std::move(work));
  if (step->agent.empty()) return {};
  Value::List earlier_runs;
  for (const goals::EarlierRun& earlier : goal.earlier_runs)
    earlier_runs.push_back(Value::Map{{"run", earlier.id}, {"traceparent", earlier.traceparent}});
  if (!earlier_runs.empty()) item.conversation.set("earlier_runs", std::move(earlier_runs));
  item.prompt = goals::brief_of(goal, lease.task, item.goal->description,
                                step->role == goals::Role::kPlan ? means_text(run, lease.task) : "");
  if (step->role == goals::Role::kPlan) item.prompt = std::string(item.prompt) + summaries_section(run);
  if (!step->judges) item.prompt = std::string(item.prompt) + goals::explorer_findings(goal, *step);
  return {};
}

std::optional<protocol::GoalTests> project_tests_request(const core::Run& run) {
  if (!run.goal) return {};
  protocol::GoalTests request;
  const auto suite = std::ranges::find_if(run.goal->requirements, &goals::Requirement::is_optional);
  if (suite != run.goal->requirements.end()) {
    if (suite->state == goals::Standing::kWaived || suite->state == goals::Standing::kDropped ||
        suite->state == goals::Standing::kUncheckable)
      return {};
    request.command = suite->check;
    request.in_gate =
        suite->state == goals::Standing::kHolds && !goals::is_read_from_suite(*run.goal, *suite);
  }
  request.start = run.start_commit;
  request.skips_records = run.goal->knows_jobs && goals::has_starter(*run.goal);
  std::vector<std::string> earlier;
  for (const Value& ran : core::project_test_evidence(run)) {
    if (ran.bool_or("found", false)) earlier.emplace_back(ran.string_or("command", ""));
  }
  std::vector<std::string> tested;
  for (const goals::Requirement& one : run.goal->requirements) {
    if (!demanded_tests(one).is_null() && !one.test_pending) tested.emplace_back(one.id);
  }
  if (run.merge_queue.empty() || !core::is_sync(run, run.merge_queue.front()))
    request.tested = std::move(tested);
  request.earlier = std::move(earlier);
  return request;
}

Result<protocol::WorkItem> requirement_item(const core::Run& run) {
  EZ_ASSIGN(protocol::WorkItem item, check_item(run, 0));
  item.attempt = 1;
  item.workspace.mode = orchestration::to_text(orchestration::WorkspaceMode::kWrite);
  item.prompt = item.run_command = item.verify = {};
  item.checks = {};
  item.merge.verify = {};
  item.merge.resolver.reset();
  item.merge.commit = core::goal_commit(run);
  return item;
}

}  // namespace ez::engine
