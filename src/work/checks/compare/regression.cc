#include "checks/compare/regression.h"

#include <algorithm>
#include "base/name_list.h"

namespace ez::agents::checks {

namespace {

// A test that it does not list as failed did not fail.
bool lists_all_failures(const CheckRun& run) {
  return run.passed() || (!run.failures().empty() && !run.tests->broken && !run.tests->unfinished);
}

// `then` may have stopped at a failure that is fixed now, and so have hidden other old ones.
bool may_get_further(const CheckRun& then, const CheckRun& now) {
  return !then.passed() && now.tests && std::ranges::any_of(then.failures(), [&](const auto& test) {
    const TestResult* same = now.tests->find(test);
    return same != nullptr && same->outcome == TestOutcome::kPassed;
  });
}

Regression regression_of_suite(const CheckRun& then, const CheckRun& now, const CountsAsNew& counts) {
  const bool is_known = lists_all_failures(then) && !may_get_further(then, now);
  TestList worse = now.failures();
  std::erase_if(worse, [&](const TestResult& test) {
    const TestResult* same = then.tests ? then.tests->find(test) : nullptr;
    const bool may_be_old = same == nullptr ? !is_known : same->outcome == TestOutcome::kFailed;
    return may_be_old && !(counts && counts(test, same));
  });
  if (!worse.empty()) return {"has new failures: " + name_list(ids_of(worse)), worse};
  if (now.passed()) return {};
  if (then.passed() || (is_known && !lists_all_failures(now))) return {"fails with this change"};
  if (!then.tests || lists_all_failures(now)) return {};
  worse = then.tests->with(TestOutcome::kPassed);
  std::erase_if(worse, [&](const auto& test) { return now.tests && now.tests->find(test) != nullptr; });
  return {worse.empty() ? "" : "no longer reaches " + name_list(ids_of(worse))};
}

}  // namespace

Regression regression_since(const CheckRun& then, const CheckRun& now, const CountsAsNew& counts) {
  if (now.suites.empty() || now.suites.size() != then.suites.size())
    return regression_of_suite(then, now, counts);
  for (std::size_t i = 0; i < now.suites.size(); ++i) {
    Regression found = regression_of_suite(then.suites[i], now.suites[i], counts);
    if (!found.text.empty()) return found;
  }
  return {};
}

}  // namespace ez::agents::checks
