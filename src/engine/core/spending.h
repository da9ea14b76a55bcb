// Limits over time, for a person and for the MCP clients that act for one (docs/workflows/budget.md). Money
// and the list price of subscriptions both count, by the hour in which they were recorded.
//
// The Spender of a limit may have kAnySpender as its person (each one) or as its client (all of a person's
// together). Without a client it covers all runs of the person.
//
// Two limits need no setting (ADR 361). A run without a budget has a cap, which it shares with the runs that
// it starts. The schedules of a namespace, and likewise its issues, count as a person with a daily total.
#pragma once

#include <optional>
#include <string>

#include "core/progress.h"

namespace ez::core {

inline constexpr const char* kAnySpender = "*";
inline constexpr std::int64_t kSpendingHourMs = 3'600'000;
inline constexpr std::int64_t kMaxSpendingPeriodMs = kSpendingHourMs * 24 * 31;
inline constexpr std::size_t kMaxSpendingLimits = 10'000;

inline constexpr SpendingLimit kUsualDailyTotal{100'000'000, 24 * kSpendingHourMs};

// Whether that person stands for the schedules or the issues of a namespace.
[[nodiscard]] bool is_unattended(std::string_view person);
// For a run that starts, once its budget and who has started it are known.
void set_usual_limits(Run& run);
// The run whose cap holds for this one; null: none does.
[[nodiscard]] const Run* capped_run(const State& state, const Run& run);

void note_spending(Context& context, const Run& run, std::int64_t microusd);

// A limit as it applies to one person.
struct LimitUse {
  Spender who;
  SpendingLimit limit;
  std::int64_t spent_microusd = 0;
  std::int64_t open_microusd = 0;  // drawn for calls that are under way
};
[[nodiscard]] LimitUse limit_use(const State& state, Spender who, SpendingLimit limit, std::int64_t now_ms);

// What the run may still draw under all its limits; nullopt: it has none.
[[nodiscard]] std::optional<std::int64_t> spending_room(const State& state, const Run& run);
// Whether `need` fits beside what is spent. Errors: SPENDING_LIMIT_REACHED, BUDGET_EXCEEDED (a cap).
[[nodiscard]] Status check_spending(const State& state, const Run& run, std::int64_t need);
// Why `need` does not fit what is `left` of the run's budget or cap.
[[nodiscard]] std::string budget_end_text(const Run& run, std::int64_t budget, std::int64_t left,
                                          std::int64_t need);
// SPENDING_LIMIT_REACHED, of the limit with the least room. The run has one.
[[nodiscard]] Error nearest_limit_error(const State& state, const Run& run);

}  // namespace ez::core
