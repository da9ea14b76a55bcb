#include "core/commands/command.h"
#include "core/final_check.h"
#include "core/follow_up_seed.h"
#include "core/goal_run.h"
#include "core/merges.h"
#include "core/ready.h"
#include "core/reopen.h"

namespace ez::core {
namespace {

// What is done again: the chosen task first, then what follows it, when that is wanted.
std::vector<std::uint32_t> again(const Run& run, std::uint32_t chosen, bool redo) {
  std::vector<std::uint32_t> out{chosen};
  if (!redo) return out;
  std::vector<bool> seen(run.definition().tasks.size());
  std::vector<std::uint32_t> open{run.tasks[chosen].definition};
  while (!open.empty()) {
    const std::uint32_t index = open.back();
    open.pop_back();
    for (const std::uint32_t dependent : run.definition().tasks[index].dependents) {
      if (seen[dependent]) continue;
      seen[dependent] = true;
      out.push_back(dependent);
      open.push_back(dependent);
    }
  }
  return out;
}

Status check_restart_task(const Run& run, const std::vector<std::uint32_t>& tasks) {
  EZ_TRY(refuse_for_goal(run));
  const Task& chosen = run.tasks[tasks[0]];
  if (run.rollback || run.definition_of(chosen).compensates) {
    return Error(Code::WrongState, run.rollback ? to_text(run.id) + " is rolled back"
                                                : "task " + run.key_of(chosen) + " is a compensation");
  }
  if (!run.admitted) {
    return Error(Code::WrongState, to_text(run.id) + " has not begun: it waits for its concurrency key");
  }
  const bool stopped = is_terminal(chosen.state) || chosen.state == TaskState::kPaused ||
                       chosen.state == TaskState::kConflict || chosen.state == TaskState::kBackoff;
  if (!stopped && chosen.state != TaskState::kExpanded) {
    return Error(Code::WrongState, "task " + run.key_of(chosen) + " has not ended; it is " +
                                       std::string(to_text(chosen.state)));
  }
  for (const std::uint32_t index : tasks) {
    const Task& task = run.tasks[index];
    if (task.child_count == 0 && task.state != TaskState::kExpanded) continue;
    return Error(Code::WrongState,
                 "task " + run.key_of(task) +
                     " is a for_each that was expanded already; a live run cannot do it again",
                 "Cancel the run and start from this task with `ez retry RUN TASK --redo`.");
  }
  return {};
}

void reset(Context& context, Run& run, std::uint32_t index) {
  if (run.tasks[index].state == TaskState::kWaiting) return;
  end_lease(context, run, index, true);
  leave_merge_queue(context, run, index);
  release_places(context.state, run, run.tasks.write(index), index, context.freed_keys);
  move(context, run, index, TaskEvent::kRestart);
  Task& task = run.tasks.write(index);
  task.approved = false;
  task.seeded = false;
  task.failures = 0;
  task.losses = 0;
  task.scheduled_ms = 0;
  task.started_ms = 0;
  task.finished_ms = 0;
  auto detail = std::make_shared<TaskDetail>();
  // What it merged stays on the branch, and its check in force.
  if (const TaskDetail& before = task.get(); context.semantics >= 6 && !before.head.empty()) {
    detail->head = before.head;
    detail->head_index = before.head_index != 0 ? before.head_index : task.done_index;
    detail->merge_evidence = before.merge_evidence;
  }
  task.done_index = 0;
  detail->attempts = task.get().attempts;
  detail->conversation = task.get().conversation;
  detail->knowledge = task.get().knowledge;
  task.detail = std::move(detail);
}

void forget_seeds(Run& run, const std::vector<std::uint32_t>& tasks) {
  if (!run.seeds) return;
  auto seeds = std::make_shared<std::map<std::string, Seed>>(*run.seeds);
  for (const std::uint32_t index : tasks) {
    if (follow_up_seed(run, run.tasks[index]) == nullptr) seeds->erase(run.key_of(run.tasks[index]));
  }
  run.seeds = std::move(seeds);
}

}  // namespace

Status apply_restart_task(Context& context, const pb::RestartTask& command) {
  EZ_ASSIGN(Run* const run, commanded_run(context, command.run()));
  EZ_ASSIGN(const std::uint32_t chosen, commanded_task(*run, command.task()));
  const std::vector<std::uint32_t> tasks = again(*run, chosen, command.redo());
  EZ_TRY(check_restart_task(*run, tasks));
  const bool was_over = is_terminal(run->tasks[chosen].state);
  forget_seeds(*run, tasks);
  const bool held = is_checking(*run) && !is_repairing(*run, run->tasks[chosen]);
  if (!is_repairing(*run, run->tasks[chosen])) stop_final_check(context, *run);
  for (const std::uint32_t index : tasks) reset(context, *run, index);
  if (was_over) wait_for_task_again(context, *run, chosen);
  for (const std::uint32_t index : tasks) {
    if (run->tasks[index].instance == kNoInstance) recount_missing(*run, index);
  }
  TaskDetail& detail = run->tasks.write(chosen).edit();
  detail.decided_by = command.principal();
  detail.comment = command.comment();
  if (run->tasks[chosen].missing == 0) context.activate.push_back(chosen);
  if (held) release_held_tasks(context, *run);
  settle(context, *run);
  return {};
}

}  // namespace ez::core
