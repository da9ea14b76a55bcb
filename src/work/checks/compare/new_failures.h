// The short way to blame a person's own change: only its failed tests run on the base (ADR 317). It excuses
// nothing; old and flaky failures are for old_and_flaky.h.
#pragma once

#include "checks/compare/runs.h"

namespace ez::agents::checks {

struct FailureTrial {
  const CheckRun& tip;                                             // of one suite, with failed tests
  std::function<std::optional<CheckRun>(const TestRequest&)> run;  // nullopt: no verdict
  std::function<bool(const TestResult&)> is_added;
};

struct NewFailures {
  TestList tests;  // empty: none is shown to be new
  TestList old;    // beside those
  bool retried = false;
  std::optional<CheckRun> base;  // where it says as much as a whole run
};

[[nodiscard]] NewFailures find_new_failures(const FailureTrial& trial);

}  // namespace ez::agents::checks
