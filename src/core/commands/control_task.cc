#include "core/attempt_end.h"
#include "core/commands/command.h"
#include "core/final_check.h"
#include "core/held_work.h"
#include "core/merges.h"
#include "core/ready.h"
#include "core/selection.h"

namespace ez::core {
namespace {

void note_decision(Run& run, std::uint32_t index, const pb::ControlTask& command) {
  Task& task = run.tasks.write(index);
  auto detail = task.edit();
  detail->decided_by = command.principal();
  detail->comment = command.comment();
  task.detail = std::move(detail);
}

std::optional<Error> approve(Context& context, Run& run, std::uint32_t index, const std::string& principal) {
  Task& task = run.tasks.write(index);
  if (task.state == TaskState::kPaused && is_repairing(run, task)) {
    waive_broken_check(context, run, index, principal);
    return std::nullopt;
  }
  if (task.state == TaskState::kConflict) {
    // The person settled it on the task's branch: whatever stands there now is merged.
    auto detail = task.edit();
    detail->commit.clear();
    const bool is_test = detail->error.code == kTestReviewNeeded;
    if (is_test) detail->approved_test = detail->branch;
    if (holds_work(detail->error.code)) {
      detail->error = {};
      detail->findings.clear();
    }
    task.detail = std::move(detail);
    if (is_test) {
      retry_task(context, run, index);
    } else {
      queue_merge(context, run, index);
    }
    return std::nullopt;
  }
  if (task.state != TaskState::kApproval) {
    return Error(Code::WrongState, "task " + run.key_of(task) + " does not wait for an approval; it is " +
                                       std::string(to_text(task.state)));
  }
  task.approved = true;
  if (run.definition_of(task).is_approval_only()) {
    complete(context, run, index, TaskEvent::kSucceed);
  } else {
    enqueue(context, run, index);
  }
  return std::nullopt;
}

std::optional<Error> reject(Context& context, Run& run, std::uint32_t index, const pb::ControlTask& command) {
  const Task& task = run.tasks[index];
  if (!waits_for_person(task.state)) {
    return Error(Code::WrongState, "task " + run.key_of(task) + " does not wait for a person; it is " +
                                       std::string(to_text(task.state)));
  }
  TaskError error{"REJECTED",
                  "rejected by " + command.principal() +
                      (command.comment().empty() ? std::string() : ": " + command.comment()),
                  context.semantics >= 4};
  const orchestration::Task& definition = run.definition_of(task);
  if (context.semantics < 4 || definition.on_failure != orchestration::OnFailure::kPause ||
      definition.compensates) {
    fail_task(context, run, index, std::move(error));
    return std::nullopt;
  }
  // Nobody is asked once more; the rest of the run goes on where it can.
  {
    Task& refused = run.tasks.write(index);
    auto detail = refused.edit();
    detail->error = std::move(error);
    refused.detail = std::move(detail);
  }
  complete(context, run, index, TaskEvent::kFail);
  return std::nullopt;
}

std::optional<Error> give_to_agent(Context& context, Run& run, std::uint32_t index,
                                   const std::string& agent) {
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
  auto detail = task.edit();
  detail->named_agent = agent;
  detail->selection.reset();
  task.detail = std::move(detail);
  context.state.experience.types.insert(type);  // snapshots know it, also when no workflow names it
  (void)context.state.agent_type_of(type);
  return std::nullopt;
}

}  // namespace

void apply_control_task(Context& context, const pb::ControlTask& command) {
  Reply& reply = context.effects.reply;
  Run* run = context.state.write_run(RunId{command.run()});
  if (run == nullptr) {
    reply.error = Error(Code::RunNotFound, "no live run " + to_text(RunId{command.run()}));
    return;
  }
  reply.run = run->id;
  const std::uint32_t index = run->find(command.task());
  if (index == UINT32_MAX) {
    reply.error = Error(Code::TaskNotFound, "run " + to_text(run->id) + " has no task " + command.task());
    return;
  }
  switch (command.action()) {
    case pb::ControlTask::APPROVE:
      reply.error = approve(context, *run, index, command.principal());
      break;
    case pb::ControlTask::REJECT:
      reply.error = reject(context, *run, index, command);
      break;
    case pb::ControlTask::RETRY: {
      const TaskState state = run->tasks[index].state;
      const bool put_off = state == TaskState::kBackoff && run->tasks[index].delays > 0;
      if (state != TaskState::kPaused && state != TaskState::kConflict && !put_off) {
        reply.error = Error(Code::WrongState, "task " + command.task() + " is not paused; it is " +
                                                  std::string(to_text(state)));
        break;
      }
      if (!command.agent().empty()) reply.error = give_to_agent(context, *run, index, command.agent());
      if (!reply.error) retry_task(context, *run, index);
      break;
    }
    case pb::ControlTask::CANCEL: {
      const Task& task = run->tasks[index];
      if (is_terminal(task.state)) {
        reply.error = Error(Code::WrongState,
                            "task " + command.task() + " is over; it is " + std::string(to_text(task.state)));
        break;
      }
      if (task.state == TaskState::kExpanded) {
        // The group ends once the last of its instances has.
        for (std::uint32_t i = 0; i < run->tasks[index].child_count; ++i) {
          const std::uint32_t child = run->tasks[index].first_child + i;
          if (is_terminal(run->tasks[child].state)) continue;
          end_lease(context, *run, child, true);
          leave_merge_queue(context, *run, child);
          complete(context, *run, child, TaskEvent::kCancel);
        }
        break;
      }
      end_lease(context, *run, index, true);
      leave_merge_queue(context, *run, index);
      complete(context, *run, index, TaskEvent::kCancel);
      break;
    }
    default:
      reply.error = Error(Code::RequestInvalid, "an unknown action on a task");
  }
  if (reply.error) return;
  note_decision(*run, index, command);
  settle(context, *run);
}

}  // namespace ez::core
