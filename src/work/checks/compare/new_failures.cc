#include "checks/compare/new_failures.h"

#include <algorithm>

#include "checks/compare/check_times.h"
#include "checks/results/test_comparison.h"

namespace ez::agents::checks {
namespace {

constexpr int kFailureRetries = 2;

const TestResult* failure_in(const CheckRun& run, const TestResult& test) {
  const TestResult* same = run.tests ? run.tests->find(test) : nullptr;
  return same != nullptr && same->outcome == TestOutcome::kFailed ? same : nullptr;
}

// Subtests, and all tests of some runners, are listed only while they fail.
bool has_passed_in(const CheckRun& run, const TestResult& test) {
  if (!run.tests) return run.passed();
  if (const TestResult* same = run.tests->find(test)) return same->outcome == TestOutcome::kPassed;
  const auto is_parent = [&](const TestResult& other) {
    return other.outcome == TestOutcome::kPassed && other.suite == test.suite &&
           bare_test_name(other.name) == bare_test_name(test.name);
  };
  return run.passed() && (run.tests->partial || std::ranges::any_of(run.tests->tests, is_parent));
}

// Many commands cannot be told which tests to run.
bool ignores_selection(const CheckRun& base, const FailureTrial& trial) {
  return base.tests && std::ranges::all_of(trial.tip.tests->tests, [&](const TestResult& test) {
           const TestResult* same = base.tests->find(test);
           return test.outcome == TestOutcome::kSkipped ||
                  (same == nullptr ? trial.is_added(test) : same->outcome != TestOutcome::kSkipped);
         });
}

}  // namespace

NewFailures find_new_failures(const FailureTrial& trial) {
  NewFailures out;
  TestList failed = trial.tip.failures();
  const std::optional<CheckRun> base = trial.run({.on_base = true, .only = failed});
  if (!base) return out;
  TestList turned_red;
  bool brings_one = false;
  for (const TestResult& test : failed) {
    if (const TestResult* then = failure_in(*base, test)) {
      if (fails_alike(test, *then)) out.old.push_back(test);
    } else if ((!base->tests || base->tests->find(test) == nullptr) && trial.is_added(test)) {
      brings_one = true;
    } else if (has_passed_in(*base, test)) {
      turned_red.push_back(test);
    }
  }
  // A test that fails alone may only lack those before it, so that is not yet an old failure.
  if (ignores_selection(*base, trial)) out.base = base;
  if (!brings_one && turned_red.empty()) return out;

  const auto usual = trial.tip.process.duration;
  for (int round = 1; !brings_one && round <= kFailureRetries; ++round) {
    const bool fits = (round + 1) * base->process.duration <= usual + spare_check_time();
    if (!fits && (round > 1 || usual > spare_check_time())) break;
    const std::optional<CheckRun> again = trial.run({.only = turned_red, .repetition = round});
    if (!again) break;
    out.retried = true;
    std::erase_if(turned_red, [&](const TestResult& test) { return failure_in(*again, test) == nullptr; });
    if (turned_red.empty()) return out;
  }
  std::erase_if(failed, [&](const TestResult& test) { return lists_test(out.old, test); });
  out.tests = std::move(failed);
  return out;
}

}  // namespace ez::agents::checks
