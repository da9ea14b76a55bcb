// The most that a call can cost, the output limit that a budget affords, and what a call is charged (ADR
// 290). Internal to gateway/. Pure.
#pragma once

#include "models/gateway/plan.h"

namespace ez::models {

inline constexpr std::int64_t kLeastOutput = 1'024;  // tokens: a call that cannot afford them is refused
inline constexpr std::int64_t kAmpleOutput =
    32'000;  // a lowered limit leaves money to others only above this

// `earlier` is the conversation's last call, or null.
void set_cost_bound(PlannedTarget& target, const Plan& plan, const Estimate& estimate, const LeaseInfo& lease,
                    const AnsweredCall* earlier);

struct Reservation {
  std::int64_t microusd = 0;
  std::optional<std::int64_t> lowered;  // the output limit that goes with it; nothing: the plan's
};
// What to reserve out of so much. It is more than that when even the shortest answer does not fit.
[[nodiscard]] Reservation reservation_within(const Plan& plan, std::int64_t microusd);
void lower_output(Plan& plan, std::int64_t tokens);

[[nodiscard]] std::int64_t likely_uncached_tokens(const Plan& plan, const PlannedTarget& target);
// The least that the next call reserves if the conversation grows as it did before this one.
[[nodiscard]] std::int64_t next_call_microusd(const Plan& plan, const PlannedTarget& target,
                                              const Usage& usage);

// What a call cost as its provider says. It may exceed what was reserved.
[[nodiscard]] std::int64_t claimed_cost(const PlannedTarget& target, Usage usage);
// The most that a call cost whose final figures are not known: what its figures say of the input, and all
// output that it might have made, which is at most `output_tokens`.
[[nodiscard]] UsageSum most_of(const PlannedTarget& target, const std::optional<Usage>& input,
                               std::int64_t output_tokens = INT64_MAX);

}  // namespace ez::models
