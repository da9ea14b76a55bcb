#include "engine/resume.h"

#include <set>

#include "base/json.h"

#include "base/value_members.h"
#include "core/each_view.h"
#include "core/follow_up_seed.h"
#include "core/goal_run.h"
#include "core/merge_line.h"
#include "core/take_over.h"
#include "core/trace_ids.h"
#include "engine/tests_added_in.h"
#include "orchestration/each_job.h"
#include "orchestration/goal/reopening.h"
#include "orchestration/goal/sync.h"
#include "orchestration/job_stops.h"

namespace ez::engine {

namespace {

// The failures that a task was allowed to leave, its steps and review, and the tests that it added or its
// merge lost; empty: none.
std::string lasting_evidence(const core::Task& task) {
  const Value evidence = parsed_or_null(task.get().evidence);
  Value tests = member_at(evidence, "tests");
  const Value merged = parsed_or_null(task.get().merge_evidence);
  if (const Value* lost = merged.find("lost_tests")) {
    if (!tests.is_map()) tests = Value::Map{{"partial", true}};
    tests.set("lost_tests", *lost);
  }
  Value lasting;
  if (tests.int_or("failed", 0) != 0 || tests.find("lost_tests") != nullptr)
    lasting.set("tests", std::move(tests));
  if (const Value* steps = evidence.find("steps")) lasting.set("steps", *steps);
  if (const Value* review = evidence.find("review")) lasting.set("review", *review);
  if (Value work = tests_added_in(evidence); !work.is_null()) lasting.set(kTestsAddedIn, std::move(work));
  return lasting.is_null() ? "" : to_json(lasting);
}

// What a new run takes over: every completed task but those that are done again.
struct Kept {
  std::uint64_t up_to = UINT64_MAX;  // log index
  std::vector<bool> again;           // by definition; empty: none
  std::set<std::string> keys;        // single instances that are done again
  orchestration::goals::Wish wish;   // that a goal gets besides; without a text: none
};

// A follow-up that is done again begins with the same work, session and message.
void repeat_follow_ups(core::pb::StartRun& command, const core::Run& run) {
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    const core::Seed* earlier = core::follow_up_seed(run, run.tasks[i]);
    // After a new list, a batch of that name has other items.
    if (earlier == nullptr || (run.tasks[i].instance != core::kNoInstance && core::is_each_job(run)))
      continue;
    core::pb::SeedTask& seed = seed_of(command, run.key_of(run.tasks[i]));
    if (seed.state() != 0) continue;  // its outcome is kept
    seed.set_comment(earlier->comment);
    seed.set_output(earlier->output);
    add_seed_artifacts(seed, earlier->artifacts);
  }
}

// All of a goal that has stopped, if a command has room for that; otherwise its requirements.
void add_earlier_goal(core::pb::StartRun& command, const core::Run& run, const core::goals::Wish& wish) {
  constexpr std::size_t kMaxGoalBytes = JsonLimits().max_bytes / 8 * 7;  // edits may be added
  constexpr std::size_t kMaxTakeOverBytes = 32 * 1024 * 1024;
  if (core::is_terminal(run.state) && core::goals::is_worth_reopening(*run.goal)) {
    const core::goals::Goal goal = reopened_goal(run, !wish.text.empty());
    command.set_goal(to_json(core::goals::whole_continuation(goal, wish)));
    core::add_task_records(command, run, goal);
    if (command.goal().size() <= kMaxGoalBytes && command.ByteSizeLong() <= kMaxTakeOverBytes) return;
    command.clear_seeds();
  }
  command.set_goal(to_json(core::goals::continuation(*run.goal, wish)));
}

Value inputs_after(const core::Run& run) {
  namespace each = orchestration::each;
  Value inputs = run.inputs;
  if (!core::is_each_job(run) || inputs.find(each::kClosingInput) == nullptr) return inputs;
  inputs.set(each::kClosingInput, false);
  if (const bool has_paid = run.cost_microusd + run.subscription_microusd > 0;
      has_paid || !run.resumed_from.valid())
    inputs.set(each::kFreeInput, !has_paid && core::has_succeeded(run, each::kFirst));
  return inputs;
}

core::pb::StartRun new_run(const core::Run& run, const Kept& keep) {
  core::pb::StartRun command;
  command.set_namespace_(run.workflow->namespace_name);
  command.set_workflow(run.definition().name);
  command.set_version(run.workflow->version);
  command.set_inputs(to_json(inputs_after(run)));
  command.set_priority(static_cast<std::uint32_t>(run.priority) + 1);
  command.set_resumed_from(run.id.value);
  command.set_from_issue(run.from_issue);
  if (run.plan) *command.mutable_terms() = run.plan->terms();
  for (const auto& [name, value] : run.get_labels()) {
    core::pb::Label* label = command.add_labels();
    label->set_name(name);
    label->set_value(value);
  }
  if (run.goal) {
    const std::string head = core::moment_of(run, 0).head;
    add_earlier_goal(command, run, keep.wish);
    command.set_resume_base(head.empty() ? run.base : head);
    command.set_start_commit(head);
    command.set_goal_sources(to_json(orchestration::goals::continued_sources(
        *run.goal, run.head.empty() ? "" : run.branch, run.created_ms)));
    return command;
  }
  std::string base = run.base;
  std::pair<std::uint64_t, std::int64_t> base_order;
  // What was rolled back is undone: the new run begins at the beginning.
  const std::uint32_t tasks = run.rollback ? 0 : run.tasks.size();
  for (std::uint32_t i = 0; i < tasks; ++i) {
    const core::Task& task = run.tasks[i];
    const orchestration::Task& definition = run.definition_of(task);
    const bool group = definition.for_each && task.instance == core::kNoInstance;
    const bool kept = task.state == core::TaskState::kSucceeded || task.state == core::TaskState::kSkipped ||
                      (task.state == core::TaskState::kFailed &&
                       definition.on_failure == orchestration::OnFailure::kContinue);
    if (!kept || task.done_index > keep.up_to || definition.compensates) continue;
    if (!keep.again.empty() && keep.again[task.definition]) continue;
    if (!keep.keys.empty() && keep.keys.contains(run.key_of(task))) continue;
    // The branch starts at the last merge that is kept.
    const auto merged_at = core::merge_order(task);
    if (!task.get().head.empty() && merged_at >= base_order) {
      base = task.get().head;
      base_order = merged_at;
    }
    // Groups are expanded again from their (kept) inputs; their instances are taken over one by one.
    if (group && task.state != core::TaskState::kSkipped) continue;
    core::pb::SeedTask* seed = command.add_seeds();
    seed->set_task(run.key_of(task));
    seed->set_state(static_cast<std::uint32_t>(task.state));
    seed->set_output(task.get().output);
    seed->set_output_blob(task.get().output_blob);
    seed->set_evidence(lasting_evidence(task));
    if (task.get().whole_bytes != 0) seed->set_output_whole(to_json(task.get().output_whole));
    add_seed_artifacts(*seed, task.get().artifacts);
  }
  command.set_resume_base(base);
  repeat_follow_ups(command, run);
  return command;
}

// A job of `ez do --each` goes on with what its command lists on the merged work.
bool has_items_to_list(const core::Run& run) {
  return core::is_each_job(run) && core::has_succeeded(run, orchestration::each::kFirst) &&
         (core::items_left(run) > 0 || run.state != core::RunState::kSucceeded || core::is_closing_run(run));
}

std::vector<std::string> failed_items(const core::Run& run) {
  std::vector<std::string> keys;
  for (std::uint32_t i = 0; i < run.tasks.size() && !core::is_each_job(run); ++i) {
    const core::Task& task = run.tasks[i];
    if (task.instance != core::kNoInstance && task.state == core::TaskState::kFailed)
      keys.push_back(run.key_of(task));
  }
  return keys;
}

}  // namespace

std::vector<std::string> tasks_with_stopped_review(const core::Run& run) {
  std::vector<std::string> keys;
  const auto is_stop = [](const auto& remark) { return remark.kind == orchestration::kReviewStoppedRemark; };
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    if (std::ranges::any_of(run.tasks[i].get().remarks, is_stop)) keys.push_back(run.key_of(run.tasks[i]));
  }
  return keys;
}

core::goals::Goal reopened_goal(const core::Run& run, bool has_new_wish) {
  constexpr std::size_t kMaxEarlierRuns = 20;
  std::vector<core::goals::Index> starved;
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    if (run.tasks[i].get().error.code == "BUDGET_EXCEEDED") starved.push_back(i);
  }
  core::goals::Goal goal = core::goals::reopened(*run.goal, starved, has_new_wish);
  // The numbers that an imported run has kept are those of other runs here.
  if (!run.resumed_from.valid()) goal.earlier_runs.clear();
  if (goal.earlier_runs.size() >= kMaxEarlierRuns) goal.earlier_runs.erase(goal.earlier_runs.begin());
  goal.earlier_runs.push_back({to_text(run.id), traceparent_text(core::run_context(run))});
  goal.earlier_microusd += run.cost_microusd;
  // No commit means the start of the run, which is another one from now on.
  for (core::goals::Requirement& requirement : goal.requirements) {
    if (requirement.base.empty()) requirement.base = run.start_commit;
    for (Value* seen : {&requirement.probe, &requirement.verdict}) {
      if (seen->is_map() && seen->string_or("commit", "").empty()) seen->set("commit", run.start_commit);
    }
  }
  for (core::goals::Step& step : goal.steps) {
    if (step.role == core::goals::Role::kCheck && step.commit.empty()) step.commit = run.start_commit;
  }
  return goal;
}

Result<core::pb::StartRun> resume_command(const core::Run& run, const std::string& checkpoint) {
  if (!core::is_terminal(run.state)) {
    return Error(Code::WrongState, to_text(run.id) + " is still live",
                 "Cancel it first, or retry its paused tasks.");
  }
  if (checkpoint.empty() && has_items_to_list(run)) {
    EZ_ASSIGN(core::pb::StartRun command, restart_command(run, {orchestration::each::list_task(1)}, true));
    if (!run.head.empty()) command.set_resume_base(run.head);
    return command;
  }
  if (run.state == core::RunState::kSucceeded && checkpoint.empty()) {
    if (const std::vector<std::string> left = failed_items(run); !left.empty())
      return restart_command(run, left, true);
    if (const std::vector<std::string> reviews = tasks_with_stopped_review(run); !reviews.empty()) {
      EZ_ASSIGN(core::pb::StartRun command, restart_command(run, reviews, true));
      if (!run.head.empty()) command.set_resume_base(run.head);
      return command;
    }
    return Error(Code::WrongState, to_text(run.id) + " succeeded: there is nothing to take up",
                 "Start a new run, or name a checkpoint to restart from.");
  }
  Kept keep;
  if (run.rollback && !checkpoint.empty()) {
    return Error(Code::WrongState,
                 to_text(run.id) + " was rolled back: there is no checkpoint to restart from",
                 "Start it from the beginning with `ez retry RUN`.");
  }
  if (!checkpoint.empty()) {
    const std::uint32_t index = run.find(checkpoint);
    if (index == UINT32_MAX || !run.definition_of(run.tasks[index]).checkpoint ||
        run.tasks[index].state != core::TaskState::kSucceeded) {
      return Error(Code::TaskNotFound, to_text(run.id) + " has no completed checkpoint " + checkpoint);
    }
    keep.up_to = run.tasks[index].done_index;
  }
  return new_run(run, keep);
}

core::pb::StartRun continue_command(const core::Run& run) { return new_run(run, Kept{}); }

core::pb::StartRun continue_command(const core::Run& run, const orchestration::goals::Wish& wish) {
  Kept keep;
  keep.wish = wish;
  return new_run(run, keep);
}

Result<core::pb::StartRun> restart_command(const core::Run& run, const std::vector<std::string>& tasks,
                                           bool redo) {
  EZ_TRY(core::refuse_for_goal(run));
  if (run.rollback) {
    return Error(Code::WrongState, to_text(run.id) + " was rolled back: nothing of it can be kept",
                 "Start it from the beginning with `ez retry RUN`.");
  }
  Kept keep;
  keep.again.resize(run.definition().tasks.size());
  std::vector<std::uint32_t> open;
  for (const std::string& key : tasks) {
    const std::uint32_t index = run.find(key);
    if (index == UINT32_MAX) {
      return Error(Code::TaskNotFound, "run " + to_text(run.id) + " has no task " + key);
    }
    const core::Task& task = run.tasks[index];
    open.push_back(task.definition);
    if (task.instance == core::kNoInstance) {
      keep.again[task.definition] = true;
    } else {
      keep.keys.insert(key);
    }
  }
  while (redo && !open.empty()) {
    const std::uint32_t index = open.back();
    open.pop_back();
    for (const std::uint32_t dependent : run.definition().tasks[index].dependents) {
      if (keep.again[dependent]) continue;
      keep.again[dependent] = true;
      open.push_back(dependent);
    }
  }
  return new_run(run, keep);
}

core::pb::SeedTask& seed_of(core::pb::StartRun& command, const std::string& task) {
  for (core::pb::SeedTask& seed : *command.mutable_seeds()) {
    if (seed.task() == task) return seed;
  }
  core::pb::SeedTask& added = *command.add_seeds();
  added.set_task(task);
  return added;
}

void add_seed_artifacts(core::pb::SeedTask& seed, const std::vector<core::Artifact>& artifacts) {
  for (const core::Artifact& artifact : artifacts) {
    core::pb::Artifact* slot = seed.add_artifacts();
    slot->set_name(artifact.name);
    slot->set_sha256(artifact.sha256);
    slot->set_size(artifact.size);
  }
}

}  // namespace ez::engine
