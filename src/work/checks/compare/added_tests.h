// Whether the tests that a change adds have run. Pure.
#pragma once

#include "checks/compare/check_run.h"

namespace ez::agents::checks {

// The titles among `added` for which `tip` has no result that `base` lacks. Runners compute some names, so a
// new result without a title stands for any one test.
[[nodiscard]] std::vector<std::string> tests_without_result(std::vector<std::string> added,
                                                            const CheckRun& base, const TestList& tip);

}  // namespace ez::agents::checks
