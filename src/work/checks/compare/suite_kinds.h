// What the result of one suite of a check can stand for.
#pragma once

#include "checks/compare/check_run.h"

namespace ez::agents::checks {

// It has listed tests, or starts a known test runner.
[[nodiscard]] bool runs_tests(const CheckRun& suite);
[[nodiscard]] bool is_guess(const CheckRun& suite);
// tox has failed only because its environments lack packages, which it cannot download here.
[[nodiscard]] bool could_not_install(const CheckRun& suite);

}  // namespace ez::agents::checks
