#include "core/attempt_end.h"
#include "core/commands/command.h"
#include "core/final_check.h"
#include "core/held_work.h"
#include "core/merges.h"
#include "core/ready.h"
#include "core/selection.h"

namespace ez::core {
namespace {

Error wrong_task_state(const std::string& key, const std::string& what, TaskState state) {
  return Error(Code::WrongState, "task " + key + " " + what + "; it is " + std::string(to_text(state)));
}

Status approve(Context& context, Run& run, std::uint32_t index, const std::string& principal) {
  Task& task = run.tasks.write(index);
  if (task.state == TaskState::kPaused && is_repairing(run, task)) {
    waive_broken_check(context, run, index, principal);
    return {};
  }
  if (task.state == TaskState::kConflict) {
    // The person settled it on the task's branch: whatever stands there now is merged.
    TaskDetail& detail = task.edit();
    detail.commit.clear();
    const bool is_test = detail.error.code == kTestReviewNeeded;
    if (is_test) detail.approved_test = detail.branch;
    if (holds_work(detail.error.code)) {
      detail.error = {};
      detail.findings.clear();
    }
    if (is_test) {
      retry_task(context, run, index);
    } else {
      queue_merge(context, run, index);
    }
    return {};
  }
  if (task.state != TaskState::kApproval)
    return wrong_task_state(run.key_of(task), "does not wait for an approval", task.state);
  task.approved = true;
  if (run.definition_of(task).is_approval_only()) {
    complete(context, run, index, TaskEvent::kSucceed);
  } else {
    enqueue(context, run, index);
  }
  return {};
}

Status reject(Context& context, Run& run, std::uint32_t index, const pb::ControlTask& command) {
  const Task& task = run.tasks[index];
  if (!waits_for_person(task.state))
    return wrong_task_state(run.key_of(task), "does not wait for a person", task.state);
  TaskError error{"REJECTED",
                  "rejected by " + command.principal() +
                      (command.comment().empty() ? std::string() : ": " + command.comment()),
                  context.semantics >= 4};
  const orchestration::Task& definition = run.definition_of(task);
  if (context.semantics < 4 || definition.on_failure != orchestration::OnFailure::kPause ||
      definition.compensates) {
    fail_task(context, run, index, std::move(error));
    return {};
  }
  // Nobody is asked once more; the rest of the run goes on where it can.
  run.tasks.write(index).edit().error = std::move(error);
  complete(context, run, index, TaskEvent::kFail);
  return {};
}

Status give_to_agent(Context& context, Run& run, std::uint32_t index, const std::string& agent) {
  if (!run.definition_of(run.tasks[index]).prompt) {
    return Error(Code::InvalidArgument,
                 "task " + run.key_of(run.tasks[index]) + " has no prompt for another agent",
                 "Retry it without naming one.");
  }
  const std::string type = type_part(agent);
  const auto& agents = context.state.agents;
  if (std::none_of(agents.begin(), agents.end(), [&](const auto& one) { return one.second.type == type; }))
    return Error(Code::AgentTypeUnknown, "no agent of the type " + type + " is registered",
                 "`ez agents` lists them.");
  Task& task = run.tasks.write(index);
  release_places(context.state, run, task, index, context.freed_keys);  // as its last agent held them
  TaskDetail& detail = task.edit();
  detail.named_agent = agent;
  detail.selection.reset();
  context.state.experience.types.insert(type);  // snapshots know it, also when no workflow names it
  (void)context.state.agent_type_of(type);
  return {};
}

Status retry_by_hand(Context& context, Run& run, std::uint32_t index, const pb::ControlTask& command) {
  const TaskState state = run.tasks[index].state;
  const bool put_off = state == TaskState::kBackoff && run.tasks[index].delays > 0;
  if (state != TaskState::kPaused && state != TaskState::kConflict && !put_off)
    return wrong_task_state(command.task(), "is not paused", state);
  if (!command.agent().empty()) EZ_TRY(give_to_agent(context, run, index, command.agent()));
  retry_task(context, run, index);
  return {};
}

Status cancel_by_hand(Context& context, Run& run, std::uint32_t index, const pb::ControlTask& command) {
  const TaskState state = run.tasks[index].state;
  if (is_terminal(state)) return wrong_task_state(command.task(), "is over", state);
  if (state != TaskState::kExpanded) {
    cancel_task(context, run, index);
    return {};
  }
  // The group ends once the last of its instances has.
  for (std::uint32_t i = 0; i < run.tasks[index].child_count; ++i) {
    const std::uint32_t child = run.tasks[index].first_child + i;
    if (!is_terminal(run.tasks[child].state)) cancel_task(context, run, child);
  }
  return {};
}

Status act_on_task(Context& context, Run& run, std::uint32_t index, const pb::ControlTask& command) {
  switch (command.action()) {
    case pb::ControlTask::APPROVE:
      return approve(context, run, index, command.principal());
    case pb::ControlTask::REJECT:
      return reject(context, run, index, command);
    case pb::ControlTask::RETRY:
      return retry_by_hand(context, run, index, command);
    case pb::ControlTask::CANCEL:
      return cancel_by_hand(context, run, index, command);
    default:
      return Error(Code::RequestInvalid, "an unknown action on a task");
  }
}

}  // namespace

Status apply_control_task(Context& context, const pb::ControlTask& command) {
  EZ_ASSIGN(Run* const run, commanded_run(context, command.run()));
  EZ_ASSIGN(const std::uint32_t index, commanded_task(*run, command.task()));
  EZ_TRY(act_on_task(context, *run, index, command));
  TaskDetail& detail = run->tasks.write(index).edit();
  detail.decided_by = command.principal();
  detail.comment = command.comment();
  settle(context, *run);
  return {};
}

}  // namespace ez::core
