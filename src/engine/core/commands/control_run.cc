#include "core/attempt_end.h"
#include "core/commands/command.h"

namespace ez::core {
Status apply_control_run(Context& context, const pb::ControlRun& command) {
  EZ_ASSIGN(Run* const run, commanded_run(context, command.run()));
  switch (command.action()) {
    case pb::ControlRun::CANCEL:
      stop_run(
          context, *run, RunState::kCancelled,
          {"TASK_CANCELLED", "cancelled by " + command.principal() +
                                 (command.comment().empty() ? std::string() : ": " + command.comment())});
      break;
    case pb::ControlRun::PAUSE:
      if (run->state == RunState::kPaused) return {};
      pause_run(context, *run);
      break;
    case pb::ControlRun::RESUME:
      if (run->state != RunState::kPaused)
        return Error(Code::WrongState, to_text(run->id) + " is not paused");
      resume_run(context, *run);
      break;
    case pb::ControlRun::RETRY: {
      bool any = false;
      for (std::uint32_t i = 0; i < run->tasks.size(); ++i) {
        const TaskState state = run->tasks[i].state;
        if (state != TaskState::kPaused && state != TaskState::kConflict) continue;
        any = true;
        retry_task(context, *run, i);
      }
      if (!any)
        return Error(Code::WrongState, to_text(run->id) + " has no paused task",
                     "Only tasks that are paused or in conflict can be retried while the run is live.");
      break;
    }
    default:
      return Error(Code::RequestInvalid, "an unknown action on a run");
  }
  if (!is_terminal(run->state)) announce(context, *run);
  settle(context, *run);
  return {};
}

}  // namespace ez::core
