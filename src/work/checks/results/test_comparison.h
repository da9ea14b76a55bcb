// What follows from the tests of two runs of a check. Pure.
#pragma once

#include <functional>

#include "checks/reading/test_cases.h"
#include "checks/results/test_results.h"

namespace ez::agents::checks {

struct LostTests {
  TestList vanished;
  TestList skipped;
};
// Whether one of these names of tests stands in the text of the earlier tree, so that it is not computed.
using IsWritten = std::function<bool(const std::vector<std::string_view>& names)>;
// The tests that ran in `earlier` and not in `now`. Left out are those that only have another file or
// parameter, or another computed name, and those of which the text of the tests (`read`) has told already.
[[nodiscard]] LostTests lost_tests(const TestResults& earlier, const TestResults& now,
                                   const TestChanges& read, const IsWritten& is_written);

// Whether one of these "path::name" stands for the test.
[[nodiscard]] bool is_among_titles(const std::vector<std::string>& titles, const TestResult& test);
// Whether the whole failures are equal but for addresses, line numbers, durations, temporary paths and the
// order of sets.
[[nodiscard]] bool fails_alike(const TestResult& a, const TestResult& b);
// Or but for the words in which two failures on one tree, `before` and `again`, differ.
[[nodiscard]] bool fails_alike(const TestResult& now, const TestResult& before, const TestResult& again);

// Without its groups and parameters: as it stands in the source.
[[nodiscard]] std::string_view bare_test_name(std::string_view name);
[[nodiscard]] bool has_whole_word(std::string_view text, std::string_view word);
// Whether the text has the test's own name.
[[nodiscard]] bool names_test(std::string_view text, const TestResult& test);

}  // namespace ez::agents::checks
