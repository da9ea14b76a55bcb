// The job of `ez review`, as workers and views recognise it (ADR 253). Its task
// judges a commit that exists already, and succeeds with whatever it finds. Nothing is committed or merged.
#pragma once

#include <algorithm>
#include <string_view>

namespace ez::orchestration {

// Besides `repo`, its inputs are `base` and `commit`, as full ids, and `request`.

// Variables of its task. Both have the commit; the second is set only for a stranger's.
inline constexpr std::string_view kReviewedCommit = "REVIEW_JOB_COMMIT";
inline constexpr std::string_view kUntrustedCommit = "REVIEW_JOB_UNTRUSTED";
// Set where the person has declined a reviewer.
inline constexpr std::string_view kWithoutReviewer = "REVIEW_JOB_CHECKS_ONLY";
// Set where nobody has named a reviewer: the task's agent is the person's usual one.
inline constexpr std::string_view kUnnamedReviewer = "REVIEW_JOB_UNNAMED_REVIEWER";

// More inputs, which may be missing: the name under which the clone remembers the review; the keys of
// findings that were dismissed at a forge; and whether the reviewer is to read all of the change again.
inline constexpr std::string_view kChangeName = "change";
inline constexpr std::string_view kDismissedFindings = "dismissed";
inline constexpr std::string_view kReadsAgain = "again";
// True where the branch may have begun before `base`.
inline constexpr std::string_view kGuessedBase = "guessed_base";
// An input of the job of `ez do` that fixes a finding: its key.
inline constexpr std::string_view kFixedFinding = "fixes";

// Of a task's definition.
[[nodiscard]] bool is_review_task(const auto& task) {
  return std::ranges::any_of(task.env, [](const auto& one) { return one.first == kReviewedCommit; });
}

}  // namespace ez::orchestration
