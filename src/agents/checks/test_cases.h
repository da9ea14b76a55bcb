// What a change does to tests, read from their text by the forms of common frameworks. It gives things their
// names; what it misses still meets the old tests when they run. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace ez::agents::checks {

struct TestFileChange {
  std::string path;
  std::string before;  // empty: it is new
  std::string after;   // empty: it is gone
};

// Cases are named "path::name". One that moved to another file is neither deleted nor added.
struct TestChanges {
  std::vector<std::string> added;
  std::vector<std::string> deleted;
  std::vector<std::string> skipped;
  std::vector<std::string> weakened;  // files that lost an assertion, or had one changed
};
[[nodiscard]] TestChanges compare_tests(const std::vector<TestFileChange>& files);

// New code that gives one constant for another: `if (x == 17) return "prime"`.
struct SpecialCase {
  std::size_t line = 0;
  std::string input;
  std::string answer;
};
[[nodiscard]] std::vector<SpecialCase> special_cases(std::string_view before, std::string_view after);
// Whether one line of a test has both constants.
[[nodiscard]] bool is_asked_by(const SpecialCase& special, std::string_view test);

}  // namespace ez::agents::checks
