#include "checks/old_failures.h"

#include <algorithm>

#include "checks/results/test_comparison.h"

namespace ez::agents::checks {

bool may_leave_failures(std::string_view task, const TestChanges& read, const CheckRun& work) {
  if (!work.tests) return false;
  // "Fix the failing test test_total" asks for that one.
  const auto is_named = [&](const TestResult& test) {
    return test.outcome == TestOutcome::kPassed && test.name.find("est") != std::string::npos &&
           names_test(task, test) && !is_among_titles(read.added, test);
  };
  return !asks_for_green(task) || std::ranges::any_of(work.tests->tests, is_named);
}

TestList turned_green(const CheckRun& without, const CheckRun& work, const TestChanges& read) {
  TestList green;
  if (!work.tests || without.passed()) return green;
  const bool not_built = (without.tests && without.tests->broken) || without.did_not_build();
  for (const TestResult& test : work.tests->tests) {
    if (test.outcome != TestOutcome::kPassed) continue;
    const TestResult* then = without.tests ? without.tests->find(test) : nullptr;
    if (then != nullptr ? then->outcome == TestOutcome::kFailed
                        : not_built && is_among_titles(read.added, test))
      green.push_back(test);
  }
  if (!work.tests->partial || !without.tests) return green;
  for (const TestResult& test : without.tests->with(TestOutcome::kFailed)) {
    if (work.tests->find(test) == nullptr) green.push_back(test);
  }
  return green;
}

bool shows_task_done(std::string_view task, const TestChanges& read, const TestList& green) {
  return !green.empty() && std::ranges::all_of(green, [&](const TestResult& test) {
    return is_among_titles(read.added, test) || is_about_test(task, test);
  });
}

}  // namespace ez::agents::checks
