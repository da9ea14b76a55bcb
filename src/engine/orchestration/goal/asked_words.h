// A person's own words, against which agents judge: the goal's description, and the changes since. Pure.
#pragma once

#include "orchestration/goal/goal.h"

namespace ez::orchestration::goals {

// Of earlier runs too, oldest first. Beyond 128 KiB, the oldest are left out.
[[nodiscard]] std::vector<std::string> accepted_wishes(const Goal& goal);
// Those as one text.
[[nodiscard]] std::string asked_changes(const Goal& goal);

}  // namespace ez::orchestration::goals
