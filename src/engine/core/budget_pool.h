// The shares of a run's budget (budget_shares.h) are one pool for calls of the gateway. A call may take what
// other sharing tasks have reserved and not drawn, unless their agent pays outside the gateway and was told
// its limit.
#pragma once

#include <optional>

#include "core/progress.h"

namespace ez::core {

inline constexpr std::uint32_t kBudgetPoolSemantics = 14;

[[nodiscard]] bool draws_on_pool(const Run& run, const Lease& lease);

struct DrawLimits {
  std::int64_t free_microusd = 0;     // the largest draw that succeeds now
  std::int64_t ceiling_microusd = 0;  // the same if all open allowances were returned
};
// Nothing: neither a budget nor a spending limit applies.
[[nodiscard]] std::optional<DrawLimits> draw_limits(const State& state, const Run& run, const Lease& lease);

// Before a draw: frees what the lease lacks for `need`, or nothing if the pool has too little. Returns the
// ready tasks that lost their share; enqueue() them after the draw.
[[nodiscard]] std::vector<std::uint32_t> free_pool_for(Context& context, Run& run, const Lease& lease,
                                                       std::int64_t need);

}  // namespace ez::core
