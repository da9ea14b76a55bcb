#include <algorithm>

#include "core/commands/command.h"
#include "core/outage.h"

namespace ez::core {
namespace {

// A longer wait frees its place on the worker, if the attempt loses nothing by that.
constexpr std::int64_t kLongestWaitInPlaceMs = 900'000;

// Several agents of one lease may wait at once; that time counts once.
void excuse_time(Lease& lease, std::int64_t from_ms, std::int64_t until_ms) {
  from_ms = std::max({from_ms, lease.excused_until_ms, lease.granted_ms});
  if (until_ms <= from_ms) return;
  lease.excused_ms += until_ms - from_ms;
  lease.excused_until_ms = until_ms;
}

Status wait_while_ready(Context& context, const pb::ReportOutage& command) {
  EZ_ASSIGN(Run* const run, commanded_run(context, command.run()));
  EZ_ASSIGN(const std::uint32_t index, commanded_task(*run, command.task()));
  if (run->tasks[index].state != TaskState::kReady || !command.has_outage())
    return Error(Code::WrongState, "task " + command.task() + " does not wait to begin");
  if (run->goal && has_waited_too_long(*run, command.outage(), context.now_ms)) {
    give_up_goal(context, *run, command.outage(), "MODEL_NOT_FOUND");
    settle(context, *run);
  } else {
    begin_outage_wait(context, *run, index, command.outage(), 0);
  }
  return {};
}

// 0: the attempt has to end.
std::int64_t pause_in_place_ms(const Context& context, const Run& run, const Lease& lease,
                               const pb::ReportOutage& command) {
  const pb::Outage& outage = command.outage();
  const std::int64_t now = context.now_ms;
  if (has_never_worked(run, outage, command.can_leave()) || has_waited_too_long(run, outage, now)) return 0;
  const std::int64_t pause_ms = outage_pause_ms(context, outage, command.waited_ms());
  if (!command.can_leave()) return pause_ms;
  const Task& task = run.tasks[lease.task];
  if (task.get().selection) return 0;  // another agent may be available
  const bool was_put_off = task.delays > 0 && now - lease.granted_ms < kSameOutageMs;
  const std::int64_t waited_ms =
      was_put_off ? outage_waited_ms(run, outage.cause(), now) : command.waited_ms();
  return waited_ms + pause_ms > kLongestWaitInPlaceMs ? 0 : pause_ms;
}

}  // namespace

Status apply_report_outage(Context& context, const pb::ReportOutage& command) {
  if (command.fence() == 0) return wait_while_ready(context, command);
  const auto found = context.state.leases.find(Fence{command.fence()});
  if (found == context.state.leases.end() || found->second.cancelled)
    return Error(Code::LeaseStale, "the lease has ended");
  Lease& lease = found->second;
  EZ_ASSIGN(Run* const run, commanded_run(context, lease.run.value));
  const std::int64_t pause_ms = command.has_outage() ? pause_in_place_ms(context, *run, lease, command) : 0;
  excuse_time(lease, context.now_ms - command.waited_ms(), context.now_ms + pause_ms);
  context.effects.reply.pause_ms = pause_ms;
  if (pause_ms > 0) {
    begin_outage_wait(context, *run, lease.task, command.outage(), context.now_ms + pause_ms);
  } else {
    end_outage_wait(context, *run, lease.task);
  }
  return {};
}

}  // namespace ez::core
