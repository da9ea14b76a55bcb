// Money of a run: reserve, then settle. What an attempt may cost at most is set aside before it may start, so
// that attempts side by side never spend more than the run has.
//
// A task's reserve is its own `budget`; without one, nothing for agents of the type exec, and for all others
// a share (budget_shares.h), or everything that is left where no other task could use it meanwhile. The
// reserve belongs to the task while it is ready and to its lease afterwards, until the agent answers or is
// lost.
#pragma once

#include <cstdint>
#include <string>

#include "core/progress.h"

namespace ez::core {

// In Lease::reserve_microusd: the attempt may cost what it will.
inline constexpr std::int64_t kNoReserve = -1;
// In Task::held: it has its reserve.
inline constexpr std::uint8_t kBudgetBit = 4;
// Run::warned, a bit each.
inline constexpr std::uint8_t kCostWarned = 1;
inline constexpr std::uint8_t kDeadlineWarned = 2;

// Whether the task stands in the line of its run's budget when the money does not suffice.
[[nodiscard]] bool needs_reserve(const Run& run, const Task& task);
// The throttle whose line that is.
[[nodiscard]] std::string budget_key(RunId run);
// Whether what is left suffices for the task's reserve.
[[nodiscard]] bool reserve_fits(const Run& run, const Task& task);
void take_reserve(Run& run, Task& task);
void drop_reserve(Run& run, Task& task);
// The task was leased: its reserve moves to the lease.
[[nodiscard]] std::int64_t move_reserve(const Run& run, Task& task);

// The model gateway takes part of the lease's reserve in advance, meters what calls cost, and gives back what
// it does not use (commands draw_allowance and meter_usage). A metered lease's own claim is not counted.
//
// Takes as much of `want` as fits; nothing when `need` does not.
// A merge begins with nothing set aside, since few need a resolver. What its resolver asks for is lent out of
// what is free of the run's budget, past those who stand in line, up to the resolver's own budget; what it
// does not spend is free again when the lease ends.
[[nodiscard]] std::int64_t draw_allowance(State& state, Run& run, Lease& lease, std::int64_t need,
                                          std::int64_t want);
// What the lease may still cost, with what could be lent if others freed `freed_microusd`; -1: no limit.
[[nodiscard]] std::int64_t may_cost(const Run& run, const Lease& lease, std::int64_t freed_microusd = 0);
// `sum.microusd` is spent, at most what is open.
void meter_usage(Context& context, Run& run, Lease& lease, CostKey key, CostSum sum);
void return_allowance(State& state, Lease& lease, std::int64_t microusd);
// What is open of the lease's allowance counts as spent.
void forfeit_allowance(Context& context, Run& run, Lease& lease);
// The same for all leases of a run that ends.
void forfeit_allowances(Context& context, Run& run);

// An agent that shares the budget says that it has spent so much: what exceeds its share is borrowed.
void cover_reported_cost(Context& context, Run& run, Lease& lease, std::int64_t microusd);
// Before a draw: the lease gets back what it needs of the reserve that went to such an agent.
void restore_reserve(Context& context, Run& run, Lease& lease, std::int64_t need);
// The attempt behind the lease is over and said what it cost. Gives what of it exceeds the lease's reserve,
// which is not counted: a run's cost stays within its budget whatever an agent claims.
std::int64_t settle_reserve(Context& context, Run& run, Lease lease, std::int64_t spent_microusd);
// It ended without saying: what may have been spent counts as spent.
void forfeit_reserve(Context& context, Run& run, Lease lease);

// An entry of Lease::holds. Nothing of it is ever charged.
void set_hold(State& state, Lease& lease, std::uint64_t holder, std::int64_t microusd);
// What an agent on a subscription has reported; `sum.microusd` is its list price.
void note_included_usage(Context& context, Run& run, const Lease& lease, CostKey key, CostSum sum);
// What was billed without a reservation: a subscription's extra usage, or a call above its bound. The money
// is gone, so all of it counts: what does not fit is added to the budget, as Run::overrun_microusd.
void charge_unreserved(Context& context, Run& run, Lease& lease, CostSource source, CostKey key, CostSum sum);
// The child's budget has grown by so much. Gives the parent; null: it has none with a budget.
Run* reserve_with_parent(Context& context, const Run& run, std::int64_t microusd);

// A run that this task had started is over. What it still reserves counts as spent.
void add_child_cost(Context& context, Run& run, std::uint32_t task, const Run& child);

// The part of the run's cost that is an upper bound: calls and agents that were lost.
[[nodiscard]] std::int64_t unconfirmed_cost(const Run& run);

// Warns once when cost has passed the run's mark.
void warn_of_cost(Context& context, Run& run);
// When somebody stands in the line and nothing that is under way could free a reserve: the run pauses or
// fails, as its workflow says.
void check_budget(Context& context, Run& run);
void exceed_budget(Context& context, Run& run, TaskError error);

// Its budget, or its cap where that matters, as views show it. Null: it has neither.
[[nodiscard]] Value shown_budget(const Run& run);

// "$12.50".
[[nodiscard]] std::string dollars(std::int64_t microusd);

// When the warning of the run's deadline is due.
[[nodiscard]] std::int64_t deadline_warning_ms(const Run& run);

}  // namespace ez::core
