#include "config/text.h"
#include "core/commands/command.h"
#include "core/spending.h"

namespace ez::core {

Status apply_set_spending_limit(Context& context, const pb::SetSpendingLimit& command) {
  auto& limits = context.state.spending.limits;
  const Spender who{command.person(), command.client()};
  if (command.period_ms() == 0) {
    if (limits.erase(who) != 0) return {};
    return Error(Code::InvalidArgument, "there is no such limit", "`ez limit` lists the limits.");
  }
  if (command.period_ms() < 0 || command.period_ms() > kMaxSpendingPeriodMs ||
      command.period_ms() % kSpendingHourMs != 0)
    return Error(Code::InvalidArgument, "the period of a limit is whole hours, from 1h to 31d");
  if (command.microusd() < 0 || command.microusd() > config::kMaxMoneyMicrousd)
    return Error(Code::InvalidArgument, "the amount of the limit is out of bounds");
  if (limits.size() >= kMaxSpendingLimits && !limits.contains(who))
    return Error(Code::Overloaded, "there are " + std::to_string(kMaxSpendingLimits) + " limits already");
  limits[who] = {command.microusd(), command.period_ms()};
  return {};
}

}  // namespace ez::core
