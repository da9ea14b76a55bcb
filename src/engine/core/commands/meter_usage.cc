#include "config/text.h"
#include "core/budget.h"
#include "core/commands/command.h"
#include "core/limit_stop.h"

namespace ez::core {
namespace {

constexpr std::size_t kMaxNameBytes = 128;
constexpr std::int64_t kMaxHolders = 64;  // of one lease

std::string bounded(const std::string& text) { return text.substr(0, kMaxNameBytes); }

// A live run has the lease; what comes later was counted as spent when the lease or the run ended.
Lease* live(State& state, std::uint64_t fence) {
  const auto found = state.leases.find(Fence{fence});
  if (found == state.leases.end() || state.find_run(found->second.run) == nullptr) return nullptr;
  return &found->second;
}

std::pair<CostKey, CostSum> metered_line(const pb::MeterUsage::Row& row) {
  CostKey key;
  key.provider = bounded(row.provider());
  key.model = bounded(row.model());
  key.key = bounded(row.key());
  key.replayed = row.replayed();
  return {std::move(key),
          {row.calls(), row.failed(), row.input_tokens(), row.cache_read_tokens(), row.cache_write_tokens(),
           row.output_tokens(), row.cost_microusd()}};
}

void answer_subscription(Context& context, const Run& run, Lease& lease,
                         const pb::MeterSubscription& command) {
  Reply& reply = context.effects.reply;
  const auto money = [](std::int64_t microusd) {
    return std::clamp<std::int64_t>(microusd, 0, config::kMaxMoneyMicrousd / kMaxHolders);
  };
  const std::uint64_t holder = command.holder();
  const std::int64_t next = money(command.next_microusd());
  reply.stop = refuse_next_turn(context, run, lease, holder == 0 ? std::nullopt : std::optional(next));
  if (holder == 0) {
    reply.microusd = reply.stop.empty() ? next : 0;
    return;
  }
  if (std::ssize(lease.holds) == kMaxHolders && !lease.holds.contains(holder)) return;
  const std::int64_t running = money(command.running_microusd());
  set_hold(context.state, lease, holder, running);
  reply.left_microusd = room_for_calls(context.state, run);
  if (!reply.stop.empty() || next > reply.left_microusd.value_or(next)) return;
  set_hold(context.state, lease, holder, running + next);
  reply.microusd = next;
}

}  // namespace

void apply_meter_usage(Context& context, const pb::MeterUsage& command) {
  State& state = context.state;
  for (const pb::MeterUsage::Row& row : command.rows()) {
    auto [key, sum] = metered_line(row);
    if (context.semantics >= kLongGoalSemantics) sum.unconfirmed_microusd = row.unconfirmed_microusd();
    CostSum excess;
    if (context.semantics >= kSafeDefaultsSemantics)
      excess.microusd = std::clamp<std::int64_t>(row.excess_microusd(), 0, config::kMaxMoneyMicrousd);
    if (row.fence() == 0) {
      sum.microusd += excess.microusd;
      key.name_space = bounded(row.namespace_());
      add_cost_line(state.cost_totals, kMaxCostTotals, std::move(key), sum);
      continue;
    }
    Lease* lease = live(state, row.fence());
    if (lease == nullptr) continue;
    Run& run = *state.write_run(lease->run);
    meter_usage(context, run, *lease, key, sum);
    if (excess.microusd > 0)
      charge_unreserved(context, run, *lease, CostSource::kGateway, std::move(key), excess);
    settle(context, run);  // nothing may be left for what waits
  }
  for (const pb::MeterUsage::Return& given : command.returns()) {
    if (Lease* lease = live(state, given.fence())) return_allowance(state, *lease, given.microusd());
  }
}

Status apply_meter_subscription(Context& context, const pb::MeterSubscription& command) {
  Lease* lease = live(context.state, command.fence());
  if (lease == nullptr)
    return Error(Code::LeaseStale, "the lease " + std::to_string(command.fence()) + " has ended");
  Run& run = *context.state.write_run(lease->run);
  lease->metered = true;
  const auto count = [&](const pb::MeterUsage::Row& row, bool is_billed) {
    auto [key, sum] = metered_line(row);
    sum.microusd =
        std::clamp<std::int64_t>(sum.microusd, 0, config::kMaxMoneyMicrousd - lease->reported_microusd);
    lease->reported_microusd += sum.microusd;
    if (is_billed)
      return charge_unreserved(context, run, *lease, CostSource::kExtraUsage, std::move(key), sum);
    note_included_usage(context, run, *lease, std::move(key), sum);
  };
  if (std::exchange(lease->last_report, command.report()) != command.report()) {
    for (const pb::MeterUsage::Row& row : command.included()) count(row, false);
    for (const pb::MeterUsage::Row& row : command.extra()) count(row, true);
  }
  if (!lease->cancelled) answer_subscription(context, run, *lease, command);
  settle(context, run);
  return {};
}

}  // namespace ez::core
