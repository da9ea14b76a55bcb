// What follows from the tests of two runs of a check, and from the words of a task. Pure.
#pragma once

#include "checks/reading/test_cases.h"
#include "checks/results/test_results.h"

namespace ez::agents::checks {

struct LostTests {
  TestList vanished;
  TestList skipped;
};
// The tests that ran in `earlier` and not in `now`. Left out are those that only have another file, name or
// parameter, and those of which the text of the tests (`read`) has told already.
[[nodiscard]] LostTests lost_tests(const TestResults& earlier, const TestResults& now,
                                   const TestChanges& read);

// Whether one of these "path::name" stands for the test.
[[nodiscard]] bool is_among_titles(const std::vector<std::string>& titles, const TestResult& test);
// Whether the messages are equal but for addresses, line numbers, times, temporary paths and sets.
[[nodiscard]] bool fails_alike(const TestResult& a, const TestResult& b);

// Without its groups and parameters: as it stands in the source.
[[nodiscard]] std::string_view bare_test_name(std::string_view name);
[[nodiscard]] bool has_whole_word(std::string_view text, std::string_view word);
// Whether both have a telling word, whatever its case and ending.
[[nodiscard]] bool shares_word(std::string_view task, std::string_view text);
// Whether the text has the test's own name.
[[nodiscard]] bool names_test(std::string_view text, const TestResult& test);
// Or that of its file, or a telling word of its name.
[[nodiscard]] bool is_about_test(std::string_view task, const TestResult& test);
// "Make the tests pass", "fix the build", and the like.
[[nodiscard]] bool asks_for_green(std::string_view task);
// Whether the task may be to make this test reliable.
[[nodiscard]] bool asks_for_steady(std::string_view task, const TestResult& test);

}  // namespace ez::agents::checks
