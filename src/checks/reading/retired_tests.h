// Tests that a change removes together with the code that they test, read from their text. Pure.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "checks/reading/test_cases.h"

namespace ez::agents::checks {

struct RetiredTests {
  std::set<std::string> names;  // of the functions and classes that are gone
  std::set<std::string> files;  // have lost these tests, and are otherwise as they were
};

// Empty unless that is all that happened to tests, and the sources define nothing new: a function that
// only has another name needs its tests. Whether other files still use the names is for the caller to see.
[[nodiscard]] RetiredTests retired_tests(const TestFiles& before, const TestFiles& after,
                                         const TestChanges& changes);

[[nodiscard]] bool asks_for_removal(std::string_view task);

}  // namespace ez::agents::checks
