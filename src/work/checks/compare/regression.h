// Whether a check that fails is worse than it was without the change. Pure.
#pragma once

#include "checks/compare/check_run.h"

namespace ez::agents::checks {

struct Regression {
  std::string text;  // "has new failures: a, b"; empty: nothing is known to be worse
  TestList tests = {};
};

// Suite by suite. `counts`: whether a failed test is the change's fault although it did not pass before; it
// gets that earlier failure, or null where the base has not come to the test.
using CountsAsNew = std::function<bool(const TestResult& now, const TestResult* before)>;
[[nodiscard]] Regression regression_since(const CheckRun& then, const CheckRun& now,
                                          const CountsAsNew& counts = {});

}  // namespace ez::agents::checks
