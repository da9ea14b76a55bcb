#include "core/auction.h"
#include "core/budget.h"
#include "core/commands/command.h"
#include "core/compensation.h"
#include "core/conversation.h"
#include "core/final_check.h"
#include "core/merge_leases.h"
#include "core/merges.h"
#include "core/pause.h"
#include "core/schedule.h"
#include "core/selection.h"
#include "core/step_back.h"
#include "core/waits.h"

namespace ez::core {
namespace {

// A pause is not the agents' fault: the time to start begins anew when it ends.
bool wait_on(Context& context, Run& run, std::uint32_t index) {
  const orchestration::Timeouts& timeout = run.definition_of(run.tasks[index]).timeout;
  const std::int64_t limit =
      timeout.schedule_to_start_ms != 0 ? timeout.schedule_to_start_ms : timeout.schedule_to_close_ms;
  std::int64_t begin = last_resumed_ms(context.state, run, run.tasks[index]);
  if (holding_pause(context.state, run, run.tasks[index]) != nullptr) begin = context.now_ms;
  if (begin + limit <= context.now_ms) return false;
  context.state.set_timer(run.id, index, run.tasks.write(index).due_ms, begin + limit);
  return true;
}

// Sets the timer anew when the task's time has not passed yet: while the machine slept nobody could work.
bool wait_out_sleep(Context& context, Run& run, std::uint32_t index, std::int64_t begin_ms,
                    std::int64_t limit_ms, std::int64_t excused_ms = 0) {
  const State& state = context.state;
  if (state.sleeps.empty() && excused_ms == 0) return false;
  const Task& task = run.tasks[index];
  const std::int64_t close_ms = run.definition_of(task).timeout.schedule_to_close_ms;
  std::int64_t due = INT64_MAX;
  if (limit_ms != 0) due = begin_ms + limit_ms + excused_ms + state.slept_since(begin_ms);
  if (close_ms != 0) due = std::min(due, task.scheduled_ms + close_ms + state.slept_since(task.scheduled_ms));
  if (due == INT64_MAX || due <= context.now_ms) return false;
  context.state.set_timer(run.id, index, run.tasks.write(index).due_ms, due);
  return true;
}

void time_out(Context& context, Run& run, std::uint32_t index, const TaskError& error, bool final) {
  const Lease lease = context.state.leases.at(run.tasks[index].fence);
  end_lease(context, run, index, true);
  pb::ReportResult result;
  result.set_outcome(pb::ReportResult::FAILED);
  if (holds_candidate(run.tasks[index])) return end_candidate(context, run, lease, result, false);
  if (lease.merge) leave_merge_queue(context, run, index);
  if (!end_selected_attempt(context, run, lease, result, error))
    attempt_failed(context, run, index, error, 0, final, false);
}

void fire(Context& context, Run& run, std::uint32_t index) {
  const orchestration::Timeouts& timeout = run.definition_of(run.tasks[index]).timeout;
  const Task& task = run.tasks[index];
  const std::int64_t limit = lease_limit_ms(run, task, task.state == TaskState::kMerging);
  const bool closed = timeout.schedule_to_close_ms != 0 &&
                      context.now_ms >= task.scheduled_ms + timeout.schedule_to_close_ms +
                                            context.state.slept_since(task.scheduled_ms);
  const std::string close_text =
      "schedule_to_close of " + std::to_string(timeout.schedule_to_close_ms) + " ms passed";
  switch (task.state) {
    case TaskState::kThrottled:  // its rate lets it start
    case TaskState::kBackoff:
      if (task.state == TaskState::kBackoff && !closed && stays_back(context, run, index)) return;
      return enqueue(context, run, index);
    case TaskState::kTimer:
    case TaskState::kSignal:
      return fire_wait(context, run, index);
    case TaskState::kQuestion:
      return expire_question(context, run, index);
    case TaskState::kChild:
      if (wait_out_sleep(context, run, index, task.started_ms, timeout.start_to_close_ms)) return;
      return fire_child(context, run, index);
    case TaskState::kReady:
      if (wait_out_sleep(context, run, index, task.ready_ms, timeout.schedule_to_start_ms)) return;
      if (wait_on(context, run, index)) return;
      return attempt_failed(
          context, run, index,
          {"TASK_TIMEOUT", closed ? close_text
                                  : "schedule_to_start of " + std::to_string(timeout.schedule_to_start_ms) +
                                        " ms passed without an agent"},
          0, true, false);
    case TaskState::kRunning:
    case TaskState::kMerging:
      if (const Lease& lease = context.state.leases.at(task.fence);
          wait_out_sleep(context, run, index, lease.granted_ms, limit, lease.excused_ms))
        return;
      return time_out(
          context, run, index,
          {"TASK_TIMEOUT", closed ? close_text : "start_to_close of " + std::to_string(limit) + " ms passed"},
          closed);
    case TaskState::kSucceeded:
      if (const auto lease = context.state.leases.find(task.fence);
          lease != context.state.leases.end() && lease->second.excused_ms > 0) {
        return context.state.set_timer(run.id, index, run.tasks.write(index).due_ms,
                                       context.now_ms + std::exchange(lease->second.excused_ms, 0));
      }
      return time_out_final_check(context, run, index);
    default:
      EZ_CHECK(false, "a timer fired for a task that has none");
  }
}

}  // namespace

void apply_tick(Context& context, const pb::Tick& command) {
  State& state = context.state;
  for (std::uint32_t fired = 0; fired < command.limit(); ++fired) {
    if (state.timers.empty() || state.timers.begin()->due_ms > context.now_ms) return;
    const TimerKey timer = *state.timers.begin();
    if (timer.run == kScheduleTimer) {
      if (!fire_schedule(context, timer.task)) --fired;
      continue;
    }
    Run* run = state.write_run(timer.run);
    EZ_CHECK(run != nullptr, "a timer belongs to a run that is gone");
    if (timer.task == kRunTimer) {
      state.set_timer(run->id, kRunTimer, run->deadline_ms, 0);
      fail_run(context, *run, {"TASK_TIMEOUT", "the deadline of the run has passed"});
    } else if (timer.task == kRunWarnTimer) {
      state.set_timer(run->id, kRunWarnTimer, run->warn_ms, 0);
      run->warned |= kDeadlineWarned;
      announce(context, *run, RunNotice::kDeadlineWarning);
    } else {
      state.set_timer(run->id, timer.task, run->tasks.write(timer.task).due_ms, 0);
      fire(context, *run, timer.task);
    }
    settle(context, *run);
    // What is stopped must not have a timer of its own fire after that.
    if (!context.family.empty()) settle_families(context);
  }
}

}  // namespace ez::core
