#include "core/budget_pool.h"

#include <algorithm>

#include "core/budget.h"
#include "core/budget_shares.h"
#include "core/limit_stop.h"
#include "core/ready.h"
#include "core/spending.h"

namespace ez::core {
namespace {

bool lends_to(const State& state, const Run& run, const Lease& lender, const Lease& borrower) {
  if (lender.run != run.id || lender.fence == borrower.fence || !draws_on_pool(run, lender)) return false;
  const auto agent = state.agents.find(lender.agent);
  return lender.metered || (agent != state.agents.end() && agent->second.metered);
}

// A micro-dollar stays, because a task that takes the whole budget starts when nothing is reserved.
std::int64_t reserve_beyond(const Lease& lease, std::int64_t open_microusd) {
  return std::max<std::int64_t>(lease.reserve_microusd - std::max<std::int64_t>(open_microusd, 1), 0);
}

std::int64_t unleased_share(const Run& run, const Task& task) {
  return task.state == TaskState::kReady && shares_budget(run, task) ? task.reserve_microusd : 0;
}

DrawLimits budget_limits(const State& state, const Run& run, const Lease& lease) {
  std::int64_t idle = 0;
  std::int64_t all = 0;
  if (draws_on_pool(run, lease)) {
    for (std::uint32_t i = 0; i < run.tasks.size(); ++i) idle += unleased_share(run, run.tasks[i]);
    all = idle;
    for (const auto& [fence, other] : state.leases) {
      if (!lends_to(state, run, other, lease)) continue;
      idle += reserve_beyond(other, other.open_microusd);
      all += reserve_beyond(other, 0);
    }
  } else {
    idle = all = std::max<std::int64_t>(-lease.lent_microusd, 0);  // see restore_reserve()
  }
  return {may_cost(run, lease, idle) - lease.open_microusd, may_cost(run, lease, all)};
}

}  // namespace

bool draws_on_pool(const Run& run, const Lease& lease) {
  if (run.budget_shares <= 1 || lease.task >= run.tasks.size()) return false;
  return lease.merge || shares_budget(run, run.tasks[lease.task]);
}

std::optional<DrawLimits> draw_limits(const State& state, const Run& run, const Lease& lease) {
  std::optional<DrawLimits> limits;
  if (lease.reserve_microusd != kNoReserve) limits = budget_limits(state, run, lease);
  const std::int64_t open = limits ? limits->ceiling_microusd - limits->free_microusd : lease.open_microusd;
  for (const auto room : {spending_room(state, run), room_beside_subscriptions(state, run)}) {
    if (room && (!limits || *room < limits->free_microusd)) limits = DrawLimits{*room, *room + open};
  }
  return limits;
}

std::vector<std::uint32_t> free_pool_for(Context& context, Run& run, const Lease& lease, std::int64_t need) {
  if (context.semantics < kBudgetPoolSemantics || !draws_on_pool(run, lease)) return {};
  const auto missing = [&] { return need - (may_cost(run, lease) - lease.open_microusd); };
  if (missing() <= 0 || need > budget_limits(context.state, run, lease).free_microusd) return {};
  for (auto& [fence, other] : context.state.leases) {
    if (!lends_to(context.state, run, other, lease)) continue;
    const std::int64_t taken = std::min(missing(), reserve_beyond(other, other.open_microusd));
    other.reserve_microusd -= taken;
    other.lent_microusd -= std::clamp<std::int64_t>(other.lent_microusd, 0, taken);
    run.reserved_microusd -= taken;
  }
  std::vector<std::uint32_t> displaced;
  for (std::uint32_t i = run.tasks.size(); i-- > 0 && missing() > 0;) {
    if (unleased_share(run, run.tasks[i]) == 0) continue;
    release_places(context.state, run, run.tasks.write(i), i, context.freed_keys);
    move(context, run, i, TaskEvent::kThrottle);
    displaced.insert(displaced.begin(), i);
  }
  return displaced;
}

}  // namespace ez::core
