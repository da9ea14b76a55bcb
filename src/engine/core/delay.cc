#include "core/delay.h"

#include <algorithm>

#include "core/command.pb.h"
#include "core/outage.h"
#include "core/ready.h"
#include "core/selection.h"
#include "core/subscription.h"
#include "orchestration/retry.h"

namespace ez::core {
namespace {

// When the first agent that may do the task can; in the past: one can now.
std::int64_t first_free_ms(const State& state, const Run& run, ClassId ability, std::int64_t known_ms) {
  std::int64_t first = known_ms;
  for (const auto& [id, agent] : state.agents) {
    if (agent.rests_until_ms < first && may_serve(agent, run) &&
        std::binary_search(agent.serves.begin(), agent.serves.end(), ability))
      first = agent.rests_until_ms;
  }
  return first;
}

// A worker that names a time, as for a missing sign-in, expects the key to come.
bool may_wait_for_outage(const Run& run, const pb::ReportResult& result, std::int64_t now_ms) {
  return !has_waited_too_long(run, result.outage(), now_ms) &&
         (result.not_before_ms() > 0 || !has_never_worked(run, result.outage(), true));
}

}  // namespace

bool put_off(Context& context, Run& run, std::uint32_t index, const Lease& lease,
             const pb::ReportResult& command, const TaskError& error) {
  const orchestration::Task& definition = run.definition_of(run.tasks[index]);
  // Such a command may have had its effect before the disk was full.
  const bool begins_once = !run.goal && definition.agent.type == "exec" &&
                           definition.retry.ends_when_lost() && error.code == "DISK_FULL";
  const bool is_outage = context.semantics >= kLongGoalSemantics && command.has_outage() && !begins_once;
  if (command.not_before_ms() <= 0 && !is_outage) return false;
  const pb::Outage& outage = command.outage();
  State& state = context.state;
  const std::int64_t now = context.now_ms;
  // The result names a time of the wall clock.
  std::int64_t due = std::clamp(command.not_before_ms() + context.ahead_ms, now, now + kMaxDelayMs);
  if (command.not_before_ms() <= 0)
    due = now + outage_pause_ms(context, outage, outage_waited_ms(run, outage.cause(), now));
  const auto agent = state.agents.find(lease.agent);
  const bool rests = command.agent_rests() && agent != state.agents.end();
  if (rests) agent->second.rests_until_ms = due;
  if (!is_outage && run.tasks[index].delays >= kMaxDelays) return false;
  if (is_outage && !may_wait_for_outage(run, command, now)) {
    if (run.goal) give_up_goal(context, run, outage, error.code);
    return run.goal != nullptr;
  }

  Task& task = run.tasks.write(index);
  if (!is_outage || task.delays < kMaxLosses) ++task.delays;
  if (rests) {
    const orchestration::AgentNeed need = task.get().selection ? definition.agent : agent_need(run, task);
    due = first_free_ms(state, run, state.class_of(need.type, need.capabilities), due);
  }
  const bool at_once = rests && due <= now;
  due = std::max(due, now + orchestration::backoff_ms(definition.retry, task.delays + 1,
                                                      jitter_permille(context, run.id, index)));
  if (const std::int64_t close = definition.timeout.schedule_to_close_ms;
      close != 0 && (at_once ? now : due) >= task.scheduled_ms + close) {
    attempt_failed(context, run, index,
                   {error.code, error.message + "; schedule_to_close is over before that"},
                   command.exit_code(), true, false);
    return true;
  }
  TaskDetail& detail = task.edit();
  record_attempt(context, detail, task, error, command.exit_code());
  detail.error = error;
  if (!command.findings().empty()) detail.findings = command.findings().substr(0, kMaxFindingsBytes);
  release_places(state, run, task, index, context.freed_keys);
  move(context, run, index, TaskEvent::kBackOff);
  if (at_once) {
    enqueue(context, run, index);
  } else {
    state.set_timer(run.id, index, run.tasks.write(index).due_ms, due);
    if (is_outage) begin_outage_wait(context, run, index, outage, due);
  }
  return true;
}

}  // namespace ez::core
