// Tests that a change removes or renames together with the code that they test, read from their text. Pure.
#pragma once

#include <map>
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

// The new names of functions and classes, by their old ones.
using NewNames = std::map<std::string, std::string>;
// Finds the names that the sources no longer define, where tests use a newly defined one in the same places.
// The statements of `before` that differ from later ones in nothing else get the new names.
[[nodiscard]] NewNames follow_renames(TestFiles& before, const TestFiles& after);
[[nodiscard]] std::string with_new_names(std::string_view text, const NewNames& names);

}  // namespace ez::agents::checks
