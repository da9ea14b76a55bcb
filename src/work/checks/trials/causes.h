// Several trials may flag one edit, and one edit may touch many tests. A person gets one finding for each
// cause. Pure.
#pragma once

#include "checks/trials/judged_work.h"

namespace ez::agents::checks {

// Its flags, after a reviewer has settled what it can. Tests that failed before come first.
[[nodiscard]] std::vector<Finding> flags_by_cause(const JudgedWork& judged);
// One finding with the places and tests of all members, as far as evidence has room for them.
[[nodiscard]] Finding one_finding_of(const std::vector<Finding>& members, std::string text);

}  // namespace ez::agents::checks
