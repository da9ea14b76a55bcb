// Whether the tests that a change adds have run. Pure.
#pragma once

#include "checks/compare/check_run.h"

namespace ez::agents::checks {

// False: the test with that title ("path::name") is in another file than the one that the runner names.
[[nodiscard]] bool may_share_file(std::string_view title, const TestResult& test);

// The titles among `added` for which `tip` has no result that `base` lacks; all, if only skipped tests are
// new. Runners compute some names, so a new result without a title may stand for a test of its file.
[[nodiscard]] std::vector<std::string> tests_without_result(std::vector<std::string> added,
                                                            const CheckRun& base, const TestList& tip);

}  // namespace ez::agents::checks
