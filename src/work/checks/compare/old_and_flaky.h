// Decides whether a check passes although tests in it have failed: tests that failed before the change, flaky
// ones (ADR 216), and suites that cannot run. No failed run is turned into a pass. The
// whole suite runs again while its runners go on past just the old failures, and has to end with 0.
#pragma once

#include "checks/compare/runs.h"
#include "verdict/evidence.h"

namespace ez::agents::checks {

inline constexpr std::size_t kMaxExcusedTests = 200;  // evidence has room for their digests

struct Excuses {
  bool has_before = false;
  // A change is on trial, and its own tests may not be flaky. Otherwise the tree has landed.
  bool of_change = false;
  // Whether a test that failed without the change may go on failing. Empty: none may.
  std::function<bool(const TestResult&)> may_stay = {};
  bool may_change = false;  // also in another way
  bool foreseen = false;    // the first run went on past expected failures, of which none is excused yet
  verdict::TestTerms agreed = {};             // by an earlier judgement of this work
  std::vector<std::string> added_tests = {};  // their titles; none of them has an old failure
  bool blames = false;     // a lone suite that fails is compared with the base too, for `failed_before`
  bool of_person = false;  // their own change, whose failures may be blamed by new_failures.h
};

// The run that decides: `first`, or one that lists what was excused. `run` stands in for Runs::run_tests().
[[nodiscard]] CheckRun settle_tests(Runs& runs, CheckRun first, const Excuses& excuses, RunTests run = {});

}  // namespace ez::agents::checks
