// Auctions: a task whose agent is chosen (selection.h) collects bids while it is unchosen, and the choice of
// a bid is a contract. Its lease holds the payment, which is spent only on work that is delivered.
#pragma once

#include "core/progress.h"

namespace ez::core {

namespace pb {
class Bid;
class ReportResult;
enum Considered_Outcome : int;
}  // namespace pb

inline constexpr int kMaxBids = 256;  // for one task
// With its name, the capability of a worker that bids: a contract asks for it, and so reaches that worker
// alone.
inline constexpr std::string_view kBidderPrefix = "bidder:";

// Sorted, with that of the bidder.
[[nodiscard]] std::vector<std::string> with_bidder(std::vector<std::string> capabilities,
                                                   const std::string& worker);
[[nodiscard]] bool is_bidder(const Agent& agent);
// Under which its record is kept.
[[nodiscard]] std::string bidder_name(const std::string& type, const std::string& worker);

[[nodiscard]] bool is_auctioned(const Run& run, const orchestration::Task& definition);
[[nodiscard]] bool may_bid(const Agent& agent, const orchestration::Task& definition);
[[nodiscard]] bool is_on_offer(const Task& task);
[[nodiscard]] bool has_answered(const Agent& agent, const Task& task);

// Under which the task is done now, or was done last; null: none.
[[nodiscard]] const pb::Bid* contract_of(const Task& task);
// The longest time of its attempt or merge; 0: no limit.
[[nodiscard]] std::int64_t lease_limit_ms(const Run& run, const Task& task, bool merge);

// Pays for delivered work, and for nothing else. Returns the result as it counts.
[[nodiscard]] pb::ReportResult settle_contract(Context& context, Run& run, Lease lease,
                                               pb::ReportResult result);
[[nodiscard]] bool delivers_work(const pb::ReportResult& result);
// The verdict on the newest choice, which is a contract.
void judge_contract(Context& context, const Run& run, pb::Selection& selection,
                    pb::Considered_Outcome outcome);
// Work that is merged is judged by the check of its merge, which the bidder does not run.
void judge_merged_contract(Context& context, Run& run, Task& task, const pb::ReportResult& merge);
// The winner has not come for the task, which must not stand among the ready ones.
void lapse_contract(Context& context, Run& run, Task& task);

}  // namespace ez::core
