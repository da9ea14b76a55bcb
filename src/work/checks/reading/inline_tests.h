// A source file that has tests inside, put together of the code of one version and the tests of another. It
// is to such a file what taking a test file from another commit is. Pure.
#pragma once

#include <string>

#include "checks/reading/test_cases.h"

namespace ez::agents::checks {

struct EarlierTests {
  std::string text;
  bool were_changed = false;  // otherwise tests were only added, or have left the file
};
// The code of `after` with the tests of `before`, but for those that have left the file.
[[nodiscard]] EarlierTests with_earlier_tests(const TestFile& before, const TestFile& after);

// The code of `before` with the tests of `after`, as far as they have a place in it.
[[nodiscard]] std::string with_later_tests(const TestFile& before, const TestFile& after);

// Whether the two differ in more than their tests.
[[nodiscard]] bool differs_beside_tests(const TestFile& before, const TestFile& after);

}  // namespace ez::agents::checks
