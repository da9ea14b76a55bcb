// The workflow of `ez do --each`, as workers and views recognise it (ADR 277). Its tasks, in their order:
//
//   list      gives `count`, `lines`, `form`, and the items of the first agent as `first`
//   first     gives `done`, `left`, `guide`, and the job's `base`
//   list-N    gives `count`, `commit`, and `batches` or, after the last round, the first names as `left`
//   batch-N   a for_each over those batches; each gives `done` and `left`
//   review    judges the whole change, and gives `open`, `question`, and reproduced faults as `batches`
//   batch-4, list-5, review-2   the same once more, for those faults
#pragma once

#include <string>
#include <string_view>

#include "base/job_record.h"

namespace ez::orchestration::each {

inline constexpr std::string_view kInput = "each";                   // the command
inline constexpr std::string_view kPricedInput = "priced_by_items";  // core/each_budget.h
// Since log semantics 15. The run starts no agent, and only merges and judges what its job has (ADR 335).
inline constexpr std::string_view kClosingInput = "without_agents";
inline constexpr std::string_view kFreeInput = "agents_are_free";  // in the job's first run
inline constexpr std::string_view kList = "list";
inline constexpr std::string_view kFirst = "first";
inline constexpr std::string_view kGoOn = "go-on";  // the approval of the price
inline constexpr std::string_view kReview = "review";
inline constexpr std::string_view kSecondReview = "review-2";
inline constexpr std::string_view kDecide = "decide";  // the approval of what the review has found
inline constexpr int kRounds = 3;
inline constexpr int kFixRound = kRounds + 1;
inline constexpr std::size_t kMaxItems = 5'000;

// Variables of a list: its round, and the count of the list before. Of the review: the job's base.
inline constexpr std::string_view kRound = "EACH_ROUND";
inline constexpr std::string_view kCountBefore = "EACH_COUNT_BEFORE";
inline constexpr std::string_view kBase = "EACH_BASE";

// Edits that a merge leaves out: a member of its `checks`, the remark on their batch, and the commit.
inline constexpr std::string_view kSeparableItems = "separable_items";
inline constexpr std::string_view kLeftOutRemark = "edit_left_out";
inline constexpr std::string_view kLeftOutSubject = "Leave out an edit that fails the check";

// From 1. A list comes before and after each round.
[[nodiscard]] inline std::string list_task(int round) { return "list-" + std::to_string(round); }
[[nodiscard]] inline std::string batch_task(int round) { return "batch-" + std::to_string(round); }

// An item's first line is its path or other name. Further lines are the command's messages on it.
[[nodiscard]] inline std::string_view name_of_item(std::string_view item) {
  return item.substr(0, item.find('\n'));
}

// Empty for any other run.
[[nodiscard]] inline std::string_view command_of(const JobRecord& job, const Value& inputs) {
  return job.is_change() ? inputs.string_or(kInput, "") : "";
}

[[nodiscard]] inline bool is_closing(const JobRecord& job, const Value& inputs) {
  return !command_of(job, inputs).empty() && inputs.bool_or(kClosingInput, false);
}

}  // namespace ez::orchestration::each
