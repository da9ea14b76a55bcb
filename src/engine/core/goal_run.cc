#include "core/goal_run.h"

#include <algorithm>
#include <numeric>

#include "base/json.h"
#include "core/budget_shares.h"
#include "core/command.pb.h"
#include "core/conversation.h"
#include "core/effort.h"
#include "core/final_check.h"
#include "core/goal_disputes.h"
#include "core/goal_sync.h"
#include "core/merge_line.h"
#include "core/migration.h"
#include "orchestration/goal/expansion.h"
#include "orchestration/goal/reasons.h"
#include "orchestration/goal/reopening.h"
#include "orchestration/goal/verification.h"

namespace ez::core {
namespace {

constexpr JsonLimits kStoredGoalLimits{256 * 1024 * 1024, 64, 20'000'000};

Result<std::shared_ptr<WorkflowVersion>> expanded_version(const Run& run) {
  const auto registered = run.workflow->registered ? run.workflow->registered : run.workflow;
  auto version = std::make_shared<WorkflowVersion>();
  EZ_ASSIGN(orchestration::Workflow workflow, goals::expand(*registered->definition, *run.goal));
  version->definition = std::make_shared<const orchestration::Workflow>(std::move(workflow));
  version->registered = registered;
  version->namespace_name = registered->namespace_name;
  version->version = registered->version;
  version->files = registered->files;
  version->registered_ms = registered->registered_ms;
  version->name_space = registered->name_space;
  version->queue = registered->queue;
  version->authors = find_authors(*version->definition);
  // The goal reads those of its own steps, and drops the large ones afterwards.
  version->used_outputs.assign(version->definition->tasks.size(), true);
  for (std::size_t i = 0; i < run.goal->steps.size(); ++i)
    version->used_outputs[i] = run.goal->steps[i].role != goals::Role::kWork;
  return version;
}

void fill_classes(State& state, WorkflowVersion& version) {
  for (const orchestration::Task& task : version.definition->tasks)
    version.classes.push_back(state.class_of(task.agent.type, task.agent.capabilities));
}

// While other tasks hold a part of the budget, a later try may still be paid for.
bool resolver_lacks_budget(const Run& run, const TaskDetail& detail) {
  const bool has_tried = detail.resolution && !detail.resolution->tries.empty();
  const TaskError& last = has_tried ? detail.resolution->tries.back() : detail.error;
  return last.code == "BUDGET_EXCEEDED" && run.budget_microusd != 0 && run.reserved_microusd == 0;
}

goals::Ending ending_of(const Context& context, const Run& run, const Task& task) {
  const TaskDetail& detail = task.get();
  goals::Ending ending;
  ending.questions = conversation_of(task).questions();
  ending.by = detail.decided_by;
  ending.comment = detail.comment;
  if (task.state == TaskState::kSucceeded) {
    ending.output = detail.whole_bytes != 0 ? detail.output_whole : parsed_or_null(detail.output);
    if (!detail.commit.empty()) ending.landed = checked_commit(task);  // `head` may be an earlier attempt's
    ending.strict = context.semantics >= kStrictChecksSemantics;
    const Value merged = parsed_or_null(detail.merge_evidence);
    ending.clean = !ending.strict || merged.bool_or("clean", true);
    if (const Value* sampled = merged.find("requirements")) ending.sampled = *sampled;
    return ending;
  }
  if (is_sync(run, task.definition)) ending.output = parsed_or_null(detail.output);
  const bool cancelled = task.state == TaskState::kCancelled;
  const bool stopped = run.goal->stop != goals::Stop::kNot;
  ending.outcome = cancelled && stopped ? goals::Outcome::kDropped : goals::Outcome::kFailed;
  ending.code = cancelled ? "TASK_CANCELLED" : detail.error.code;
  ending.message = !cancelled ? detail.error.message
                   : stopped  ? std::string(goals::kStoppedNote)
                              : "cancelled by " + detail.decided_by + " " + detail.comment;
  ending.findings = detail.conflict.empty() ? detail.findings : detail.conflict;
  ending.out_of_money = is_sync(run, task.definition)
                            ? resolver_lacks_budget(run, detail)
                            : ending.code == "BUDGET_EXCEEDED" && may_spend_all(run, task);
  return ending;
}

// Once the goal has stopped, what is at work or on its way to the branch may finish, and the last checks run.
bool is_unwanted(const Run& run, const goals::Step& step, const Task& task) {
  if (step.outcome != goals::Outcome::kOpen) return true;
  const bool is_closing_step = step.role == goals::Role::kVerify || step.role == goals::Role::kRecord;
  return run.goal->stop != goals::Stop::kNot && !is_closing_step && task.state != TaskState::kRunning &&
         !is_in_merge_queue(task.state);
}

// Nobody is waited for: what would need a person has failed, and the planner is told.
void end_tasks_out_of_plan(Context& context, Run& run) {
  for (std::uint32_t i = 0; i < std::min<std::size_t>(run.goal->steps.size(), run.tasks.size()); ++i) {
    const Task& task = run.tasks[i];
    if (is_terminal(task.state)) continue;
    if (is_unwanted(run, run.goal->steps[i], task)) {
      cancel_task(context, run, i);
    } else if (task.state == TaskState::kConflict || task.state == TaskState::kPaused) {
      fail_task(context, run, i, TaskError(task.get().error));
    }
  }
}

bool has_same_tasks(const goals::Goal& one, const goals::Goal& other) {
  const auto is_same = [](const goals::Step& a, const goals::Step& b) {
    return a.checks == b.checks && a.dispute == b.dispute && a.drafting == b.drafting &&
           (a.role != goals::Role::kDispute || a.outcome == b.outcome) &&
           (a.outcome == goals::Outcome::kDropped) == (b.outcome == goals::Outcome::kDropped);
  };
  return one.published == other.published && std::ranges::equal(one.steps, other.steps, is_same);
}

void move_to_expansion(Context& context, Run& run) {
  auto version = expanded_version(run);
  EZ_CHECK(version.ok(), "the edits of a goal have made a plan that is no workflow");
  fill_classes(context.state, **version);
  MigrationPlan plan;
  plan.to = *version;
  plan.inputs = run.inputs;
  plan.origin.assign(plan.to->definition->tasks.size(), kNoInstance);
  std::iota(plan.origin.begin(), plan.origin.begin() + run.tasks.size(), 0U);
  context.activate.clear();
  move_run(context, run, plan);
  announce(context, run, RunNotice::kPlanChanged);
}

std::vector<std::uint32_t> ended_steps(const Run& run) {
  std::vector<std::uint32_t> ended;
  for (std::uint32_t i = 0; i < std::min<std::size_t>(run.goal->steps.size(), run.tasks.size()); ++i) {
    if (run.goal->steps[i].outcome == goals::Outcome::kOpen && is_terminal(run.tasks[i].state))
      ended.push_back(i);
  }
  return ended;
}

}  // namespace

Status open_goal(const Context& context, Run& run, const Value& earlier, const Value& sources) {
  EZ_ASSIGN(goals::Goal goal, goals::start_goal(run.definition(), earlier, moment_of(run, context)));
  follow_sources(context, run, goal, sources);
  run.goal = std::make_shared<const goals::Goal>(std::move(goal));
  EZ_ASSIGN(run.workflow, expanded_version(run));
  return {};
}

Status restore_goal(Run& run, const std::string& stored) {
  if (run.definition().goal.is_null())
    return Error(Code::SnapshotDamaged, to_text(run.id) + " has a goal, and its workflow has none");
  EZ_ASSIGN(const Value value, parse_json(stored, kStoredGoalLimits));
  EZ_ASSIGN(goals::Goal goal, goals::goal_of(value));
  run.goal = std::make_shared<const goals::Goal>(std::move(goal));
  EZ_ASSIGN(run.workflow, expanded_version(run));
  return {};
}

void intern_goal_classes(State& state, Run& run) {
  if (!run.goal) return;
  const auto version = std::make_shared<WorkflowVersion>(*run.workflow);
  fill_classes(state, *version);
  run.workflow = version;
}

goals::Moment moment_of(const Run& run, std::int64_t now_ms) {
  return {run.head.empty() ? run.start_commit : run.head, now_ms, !run.merge_queue.empty()};
}

goals::Moment moment_of(const Run& run, const Context& context) {
  goals::Moment moment = moment_of(run, context.now_ms);
  moment.long_goal = context.semantics >= kLongGoalSemantics;
  moment.products = context.semantics >= kProductSemantics;
  moment.jobs = context.semantics >= kGoalJobsSemantics;
  return moment;
}

const goals::Step* step_of(const Run& run, std::uint32_t index) {
  return run.goal && index < run.goal->steps.size() ? &run.goal->steps[index] : nullptr;
}

bool releases_dependents(const Run& run, std::uint32_t index) {
  const TaskState state = run.tasks[index].state;
  const goals::Step* step = step_of(run, index);
  if (step == nullptr) return is_terminal(state);
  // The goal has to read a ruling first, which may leave the decision to a person.
  return state == TaskState::kSucceeded &&
         (step->role != goals::Role::kDispute || step->outcome == goals::Outcome::kDone);
}

std::optional<TaskError> judge_goal_attempt(const Context& context, Run& run, std::uint32_t index,
                                            const pb::ReportResult& result) {
  if (step_of(run, index) == nullptr) return std::nullopt;
  for (const pb::Remark& remark : result.remarks()) {
    if (remark.kind() != goals::kFindingRemark || run.goal->steps[index].role != goals::Role::kWork) continue;
    const auto goal = std::make_shared<goals::Goal>(*run.goal);
    goals::add_finding(*goal, index, remark.text());
    run.goal = goal;
  }
  if (result.outcome() == pb::ReportResult::FAILED && result.final() &&
      context.semantics >= kStrictChecksSemantics) {
    const Value evidence = parsed_or_null(result.evidence());
    if (const Value* ids = evidence.find("passed_before")) {
      const auto goal = std::make_shared<goals::Goal>(*run.goal);
      goals::distrust_checks(*goal, index, *ids, run.head);
      run.goal = goal;
    }
  }
  if (result.outcome() != pb::ReportResult::SUCCEEDED) return std::nullopt;
  const Value output = parsed_or_null(result.output().empty() ? result.output_whole() : result.output());
  const auto refusal = goals::judge_output(*run.goal, index, output, moment_of(run, context));
  if (!refusal) return std::nullopt;
  return TaskError{std::string(refusal->error.name()), refusal->error.message(), refusal->final};
}

void set_goal(Context& context, Run& run, goals::Goal goal) {
  const bool reshaped = !has_same_tasks(goal, *run.goal);
  const auto before = std::exchange(run.goal, std::make_shared<const goals::Goal>(std::move(goal)));
  end_tasks_out_of_plan(context, run);
  if (reshaped) follow_disputes(context, run, *before);
  if (reshaped) move_to_expansion(context, run);
}

bool advance_goal(Context& context, Run& run) {
  if (!run.goal || run.goal->finished || !run.admitted || is_terminal(run.state)) return false;
  end_tasks_out_of_plan(context, run);
  const std::vector<std::uint32_t> ended = ended_steps(run);
  if (ended.empty() && !run.goal->due) return false;
  goals::Goal goal = *run.goal;
  const goals::Moment moment = moment_of(run, context);
  for (const std::uint32_t index : ended) {
    if (goal.steps[index].outcome != goals::Outcome::kOpen) continue;  // a plan has just dropped it
    note_effort(context.state, run, index);
    goals::end_step(goal, index, ending_of(context, run, run.tasks[index]), moment);
    // The tasks of a requirement read its check from that output.
    if (run.tasks[index].get().whole_bytes == 0 || goal.steps[index].role == goals::Role::kCheck) continue;
    TaskDetail& detail = run.tasks.write(index).edit();
    detail.output_whole = {};
    detail.whole_bytes = 0;
  }
  goals::advance(goal, moment);
  set_goal(context, run, std::move(goal));
  return true;
}

void close_goal(Run& run) {
  if (!run.goal || run.goal->finished) return;
  const auto goal = std::make_shared<goals::Goal>(*run.goal);
  goals::stop_goal(*goal,
                   run.error.code == "TASK_TIMEOUT" ? goals::Stop::kDeadline : goals::Stop::kInterrupted,
                   run.head.empty() ? "" : goals::older_verdicts_text(*goal, run.head));
  for (goals::Step& step : goal->steps) {
    if (step.outcome == goals::Outcome::kOpen) step.outcome = goals::Outcome::kDropped;
  }
  goal->closing = goal->finished = true;
  goal->due = false;
  run.goal = goal;
  if (goal->stop == goals::Stop::kDeadline) run.error.message = goals::shortfall_text(*goal);
}

Status refuse_for_goal(const Run& run) {
  if (!run.goal) return {};
  return Error(Code::WrongState, to_text(run.id) + " is a goal: its tasks follow its plan",
               "Change the plan with `ez goal change " + to_text(run.id) + " TEXT`.");
}

}  // namespace ez::core
