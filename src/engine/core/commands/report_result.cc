#include "core/attempt_end.h"
#include "core/auction.h"
#include "core/budget.h"
#include "core/commands/command.h"
#include "core/limit_stop.h"
#include "core/take_over.h"

namespace ez::core {

void apply_report_result(Context& context, const pb::ReportResult& command) {
  State& state = context.state;
  Reply& reply = context.effects.reply;
  const Fence fence{command.fence()};
  const auto found = state.leases.find(fence);
  if (found == state.leases.end()) {
    // Either it was accepted before (the answer was lost) or the lease ended without it.
    reply.result = Reply::Result::kStale;
    if (const Run* run = state.find_run(RunId{command.run()})) {
      for (std::uint32_t i = 0; i < run->tasks.size(); ++i) {
        if (run->tasks[i].last_fence == fence) reply.result = Reply::Result::kDuplicate;
      }
    }
    return;
  }
  if (Run* run = state.write_run(found->second.run))
    cover_reported_cost(context, *run, found->second, command.cost_microusd());
  const Lease lease = found->second;
  reply.run = lease.run;
  const bool over = !lease.metered && lease.reserve_microusd != kNoReserve &&
                    command.cost_microusd() > lease.reserve_microusd;
  if (const auto agent = state.agents.find(lease.agent); agent != state.agents.end()) {
    ++(!over && command.outcome() == pb::ReportResult::SUCCEEDED ? agent->second.completed
                                                                 : agent->second.failed);
  }
  if (lease.cancelled) {
    keep_late_session(state, lease, command);
    state.remove_lease(fence);
    context.effects.ended.push_back(fence);
    reply.result = Reply::Result::kStale;
    // The work does not matter any more, what it cost does.
    if (Run* run = state.write_run(lease.run)) {
      (void)settle_reserve(context, *run, lease, command.cost_microusd());
      settle(context, *run);
    }
    return;
  }
  Run& run = *state.write_run(lease.run);
  run.tasks.write(lease.task).last_fence = fence;
  end_lease(context, run, lease.task, false);
  reply.result = Reply::Result::kAccepted;
  if (!lease.merge && contract_of(run.tasks[lease.task]) != nullptr) {
    pb::ReportResult settled = settle_contract(context, run, lease, command);
    settled.clear_outage();  // a bidder answers for whatever goes wrong
    end_attempt(context, run, lease, settled);
  } else if (settle_reserve(context, run, lease, command.cost_microusd()) > 0) {
    pb::ReportResult refused = command;
    refused.set_outcome(pb::ReportResult::FAILED);
    refused.set_error_code("BUDGET_EXCEEDED");
    if (context.semantics >= 4) refused.set_final(true);  // it would cost as much again
    refused.set_error_message("the attempt cost " + dollars(command.cost_microusd()) + ", it might cost " +
                              dollars(lease.reserve_microusd));
    end_attempt(context, run, lease, refused);
  } else if (has_stopped_at_limit(lease, command)) {
    return end_attempt_at_limit(context, run, lease, command);
  } else {
    end_attempt(context, run, lease, command);
  }
  settle(context, run);
  if (lease.metered || command.cost_microusd() <= 0 || state.spending.limits.empty()) return;
  if (Run* going_on = state.write_run(lease.run)) pause_if_limit_is_spent(context, *going_on);
}

}  // namespace ez::core
