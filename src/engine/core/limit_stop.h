// Work that meets a limit which no reserve stands for: a spending limit, or the budget of a run on a
// subscription. Its attempt counts as none, and the run waits for a person.
#pragma once

#include <optional>
#include <string>

#include "core/progress.h"

namespace ez::core {

namespace pb {
class ReportResult;
}  // namespace pb

// What is free of the budgets of the run and those above it in which a subscription has been used. Reserves
// know only money. Nothing: there is no such budget.
[[nodiscard]] std::optional<std::int64_t> room_beside_subscriptions(const State& state, const Run& run);

// What is free of all limits of the run, beside what is spent and the calls under way. Nothing: it has none.
[[nodiscard]] std::optional<std::int64_t> room_for_calls(const State& state, const Run& run);

// Why an agent on a subscription must not begin a turn; empty: it may. The lease remembers a refusal. A turn
// for which an amount is to be `reserved` can wait for other calls, so what those hold does not count.
[[nodiscard]] std::string refuse_next_turn(const Context& context, const Run& run, Lease& lease,
                                           std::optional<std::int64_t> reserved);

[[nodiscard]] bool has_stopped_at_limit(const Lease& lease, const pb::ReportResult& result);
// In place of end_attempt() and settle().
void end_attempt_at_limit(Context& context, Run& run, const Lease& lease, pb::ReportResult result);

// The caller settles the run.
void pause_at_limit(Context& context, Run& run, const Error& reached);

// For costs that are known only afterwards: pauses the run if paid work is left that its limit forbids.
void pause_if_limit_is_spent(Context& context, Run& run);

}  // namespace ez::core
