// The findings of a task, from its evidence and its remarks. Pure.
#pragma once

#include "verdict/facts.h"

namespace ez::verdict {

inline constexpr std::string_view kBorrowedRemark =
    "packages_borrowed";  // no finding: the checks' steps say it

// Whether the verdict has the remarks of that kind, so that clients need not repeat them.
[[nodiscard]] bool covers_remark(std::string_view kind);

[[nodiscard]] std::vector<Finding> findings_of(const TaskFacts& task);

// Of a review: what ez could not look at, to follow the text of its check.
[[nodiscard]] std::string limits_of(const TaskFacts& task);

}  // namespace ez::verdict
