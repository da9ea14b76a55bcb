#include "core/budget.h"
#include "core/commands/command.h"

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
  restore_reserve(context, run, lease, command.need_microusd());
  reply.microusd = draw_allowance(state, run, lease, command.need_microusd(), command.want_microusd());
  Status drawn;
  if (reply.microusd == 0) {
    const std::int64_t left = may_cost(run, lease) - lease.open_microusd;
    drawn = Error(Code::BudgetExceeded, "the next call may cost " + dollars(command.need_microusd()) +
                                            ", of what task " + lease.task_key + " of " + to_text(lease.run) +
                                            " may cost only " + dollars(std::max<std::int64_t>(left, 0)) +
                                            " are free");
  }
  settle(context, run);
  return drawn;
}

}  // namespace ez::core
