// What a review says of a change beside its checks and without a model. These findings stop nothing.
#pragma once

#include "checks/trials/judged_work.h"

namespace ez::agents::checks {

// The change alters code that was there, and none of its new tests fails without that.
[[nodiscard]] std::vector<Finding> tests_that_pass_before(const Git& git, const WorkChanges& changes,
                                                          const JudgedWork& judged);
// Only in a library.
[[nodiscard]] std::vector<Finding> changed_signatures(const Git& git, const WorkChanges& changes);

}  // namespace ez::agents::checks
