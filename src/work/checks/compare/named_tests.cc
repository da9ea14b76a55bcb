#include "checks/compare/named_tests.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/name_list.h"
#include "checks/results/test_comparison.h"

namespace ez::agents::checks {
namespace {

// " test r1 empty ".
std::string spaced_words(std::string_view name) {
  std::string out = " ";
  for (std::size_t i = 0; i < name.size(); ++i) {
    const char c = name[i];
    const bool is_capital = c != lower(c) && i > 0 && name[i - 1] == lower(name[i - 1]);
    if ((is_capital || !is_letter_or_digit(c)) && out.back() != ' ') out += ' ';
    if (is_letter_or_digit(c)) out += lower(c);
  }
  return out.back() == ' ' ? out : out + " ";
}

}  // namespace

bool names_requirement(std::string_view name, std::string_view id) {
  return spaced_words(name).find(spaced_words(id)) != std::string::npos ||
         spaced_words(lower(name)).find(spaced_words(lower(id))) != std::string::npos;
}

TestList tests_of_requirement(const CheckRun& run, const Value& asked) {
  TestList tests = run.tests ? run.tests->tests : TestList();
  const std::string_view id = asked.string_or("requirement", ""), path = asked.string_or("path", "");
  const bool is_in_path = names_requirement(path, id);
  std::erase_if(tests, [&](const TestResult& test) {
    // node:test lists a file without tests as one that has passed.
    return test.name.ends_with(path) || !names_requirement(is_in_path ? test.name : test.id(), id);
  });
  return tests;
}

std::optional<bool> do_tests_pass(const CheckRun& run, const Value& asked) {
  const TestResults own{tests_of_requirement(run, asked)};
  if (own.tests.empty()) return std::nullopt;
  return std::ssize(own.tests) >= asked.int_or("count", 0) &&
         std::ranges::all_of(own.tests,
                             [](const TestResult& test) { return test.outcome == TestOutcome::kPassed; });
}

bool has_other_row(const CheckRun& run, const TestResult& test) {
  return run.tests && std::ranges::any_of(run.tests->tests, [&](const TestResult& other) {
           return other.suite == test.suite && bare_test_name(other.name) == bare_test_name(test.name);
         });
}

void demand_named_tests(CheckRun& run, const Value& asked) {
  if (asked.is_null() || !run.passed()) return;
  const std::int64_t count = asked.int_or("count", 0);
  const std::string whose = "tests of " + std::string(asked.string_or("requirement", "")) + " in " +
                            std::string(asked.string_or("path", ""));
  TestList tests = tests_of_requirement(run, asked);
  const auto passed = static_cast<std::int64_t>(
      std::erase_if(tests, [](const TestResult& test) { return test.outcome == TestOutcome::kPassed; }));
  const bool lists_them = run.tests ? !run.tests->partial : count > 0;
  if (!tests.empty()) {
    run.shortfall = whose + " were skipped or failed: " + name_list(ids_of(tests));
  } else if (lists_them && passed == 0) {
    run.shortfall = "no " + whose + " ran; they are known by that id in their names";
  } else if (lists_them && passed < count) {
    run.shortfall =
        "only " + std::to_string(passed) + " of the " + std::to_string(count) + " " + whose + " ran";
  }
  run.demand_tests();
}

}  // namespace ez::agents::checks
