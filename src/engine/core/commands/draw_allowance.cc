#include "core/budget.h"
#include "core/budget_pool.h"
#include "core/commands/command.h"
#include "core/limit_stop.h"
#include "core/spending.h"

namespace ez::core {

Status apply_draw_allowance(Context& context, const pb::DrawAllowance& command) {
  State& state = context.state;
  Reply& reply = context.effects.reply;
  const auto found = state.leases.find(Fence{command.fence()});
  if (found == state.leases.end() || found->second.cancelled)
    return Error(Code::LeaseStale, "the lease " + std::to_string(command.fence()) + " has ended");
  if (command.need_microusd() <= 0) return Error(Code::InvalidArgument, "an allowance is more than nothing");
  Lease& lease = found->second;
  reply.run = lease.run;
  Run& run = *state.write_run(lease.run);
  if (command.fresh()) forfeit_allowance(context, run, lease);
  const std::int64_t of_limits = spending_room(state, run).value_or(INT64_MAX);
  const std::int64_t of_budget = room_beside_subscriptions(state, run).value_or(INT64_MAX);
  const std::int64_t room = std::min(of_limits, of_budget);
  lease.refused_microusd = room < command.need_microusd()
                               ? std::min(command.need_microusd(), INT64_MAX / 2) + lease.open_microusd
                               : 0;
  if (lease.refused_microusd != 0) {
    const Status within = check_spending(state, run, lease.refused_microusd);
    settle(context, run);
    // The gateway and the agents know this code as the end of their money.
    if (!within.ok()) return Error(Code::BudgetExceeded, within.error().message());
    if (of_limits < of_budget)
      return Error(Code::BudgetExceeded, "other calls hold the rest of the spending limit");
    return Error(Code::BudgetExceeded, "the next call may cost " + dollars(command.need_microusd()) +
                                           ", but only " + dollars(std::max<std::int64_t>(room, 0)) +
                                           " of the budget is free; a subscription counts at list price");
  }
  constexpr std::int64_t kSharesOfRoom = 16;  // other tasks and runs draw from it too
  const std::int64_t want =
      room == INT64_MAX ? command.want_microusd() : std::min(command.want_microusd(), room / kSharesOfRoom);
  restore_reserve(context, run, lease, command.need_microusd());
  const auto displaced = free_pool_for(context, run, lease, command.need_microusd());
  reply.microusd = draw_allowance(state, run, lease, command.need_microusd(), want);
  for (const std::uint32_t index : displaced) enqueue(context, run, index);
  Status drawn;
  if (reply.microusd == 0) {
    const std::int64_t left = draw_limits(state, run, lease).value_or(DrawLimits{}).free_microusd;
    drawn = Error(Code::BudgetExceeded, "the next call may cost " + dollars(command.need_microusd()) +
                                            ", of what task " + lease.task_key + " of " + to_text(lease.run) +
                                            " may cost only " + dollars(std::max<std::int64_t>(left, 0)) +
                                            " are free");
  }
  settle(context, run);
  return drawn;
}

}  // namespace ez::core
