// Paid tasks without a budget of their own, where they can work side by side. Each reserves a share of the
// money that is left, and borrows what its calls need beyond that from what nobody has reserved. One that
// still runs short waits for a larger share, and at last for all; that attempt counts as none, and its
// session goes on. An agent that the gateway does not meter cannot be stopped at its share: what it reports
// beyond the free money is taken from the reserves of the others.
#pragma once

#include "core/progress.h"

namespace ez::core {

namespace pb {
class ReportResult;
}  // namespace pb

inline constexpr std::uint32_t kBudgetSharesSemantics = 8;

// A script does so too when it has scenarios to be tried.
[[nodiscard]] bool asks_agents(const orchestration::Task& task);
// How many of its tasks may want money at once; 0 when none of them would share.
[[nodiscard]] std::uint32_t count_sharers(const orchestration::Workflow& workflow);
// For a run that starts, and again while its tasks wait for money: agents may have come.
void set_budget_shares(Context& context, Run& run);

// Only the run's budget limits it.
[[nodiscard]] bool may_spend_all(const Run& run, const Task& task);
[[nodiscard]] bool shares_budget(const Run& run, const Task& task);
// 0: the task takes no share, but what it names, or all.
[[nodiscard]] std::int64_t share_of(const Run& run, const Task& task);
// Whether the share leaves enough for the others to borrow.
[[nodiscard]] bool share_fits(const Run& run, std::int64_t share);

// Frees up to that much of what other tasks of the run have reserved and not used. Gives the ready tasks that
// have lost their reserve; enqueue() them once the money is taken.
[[nodiscard]] std::vector<std::uint32_t> reclaim_reserves(Context& context, Run& run, Fence claimant,
                                                          std::int64_t microusd);

// At the end of an attempt. Whether the task now waits for a larger share, or for a larger budget.
[[nodiscard]] bool wait_for_larger_share(Context& context, Run& run, const Lease& lease,
                                         const pb::ReportResult& result, const TaskError& error);

}  // namespace ez::core
