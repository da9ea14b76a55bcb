// The budget of `ez do --each` (ADR 329). A batch reserves what its items are expected to cost, so as many
// start as the budget can finish. Other paid tasks of the job work alone, and reserve all that is left.
#pragma once

#include "core/progress.h"

namespace ez::core {

inline constexpr std::uint32_t kItemPriceSemantics = 15;

// In Task::share_level: the budget or a spending limit has ended its attempt, and no larger share would help.
inline constexpr std::uint8_t kOutOfBudget = UINT8_MAX;
inline constexpr std::uint8_t kAtSpendingLimit = UINT8_MAX - 1;

// For a run that starts. Until all replicas know these rules, its batches get equal shares.
void price_by_items(const Context& context, Run& run);
// False for other runs, and for such jobs of earlier releases.
[[nodiscard]] bool is_priced_by_items(const Run& run);

// What the first agent has cost for each item that it did; 0: not known.
[[nodiscard]] std::int64_t price_of_first_item(const Run& run);

// As share_of() and share_fits().
[[nodiscard]] std::int64_t share_of_batch(const Run& run, const Task& task);
[[nodiscard]] bool batch_share_fits(const Run& run, std::int64_t share);
// Whether a task may start with all that is left. Not once the budget has ended an attempt.
[[nodiscard]] bool may_use_rest_of_budget(const Run& run);
// A paused run merges nothing, so its pause waits for this work.
[[nodiscard]] bool has_batches_to_land(const Run& run);

// Whether a spending limit leaves the run less than its budget does, and so is what stops its agents.
[[nodiscard]] bool is_bound_by_limit(const Context& context, const Run& run);
[[nodiscard]] std::uint8_t level_of_stop(const Context& context, const Run& run);
// For an attempt that has succeeded, but perhaps with only some of its items.
void note_budget_stop(const Context& context, Run& run, std::uint32_t index);
// For a run in which nothing can start. False: no spending limit is the cause. Otherwise the run is paused,
// or goes on because the limit has room again.
[[nodiscard]] bool heed_spending_limit(Context& context, Run& run);
// For a run that resumes, or whose budget is raised.
void forget_budget_stops(Run& run);

}  // namespace ez::core
