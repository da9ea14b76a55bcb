// Flags whose tests were changed in the same way, so that one answer does for all of them. Pure.
#pragma once

#include "checks/compare/findings.h"

namespace ez::agents::checks {

// Equal for flags whose edits are alike; empty: its edit is like no other.
[[nodiscard]] std::string shape_of_edit(const Finding& flag);

// Edits are alike if they take out and put in the same words, and keep the order of all others. A test in
// which a value changes as well is thus in no group with the rest. Each group is one flag, with a count and
// samples.
[[nodiscard]] std::vector<Finding> group_like_flags(std::vector<Finding> flags);

}  // namespace ez::agents::checks
