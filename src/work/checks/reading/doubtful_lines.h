// The lines of test code around a syntax error, compared as text. Pure.
//
// Every grammar is behind its language. After syntax that it does not know, the parser may end a test early,
// or take whole tests for something else, and it marks only a few tokens as errors. So the tree cannot tell
// which of those lines assert or skip.
#pragma once

#include <string>
#include <vector>

#include "checks/reading/test_cases.h"

namespace ez::agents::checks {

// Titles of tests, or paths where a line is in no test that was recognised.
struct DoubtfulChanges {
  struct Place {
    std::string path;
    std::string title;
  };
  std::vector<Place> weakened;  // such a line was changed or removed
  std::vector<Place> skipped;   // such a line is new, and has a word with which tests are skipped
};

// Only files whose outline has a problem are parsed again.
[[nodiscard]] DoubtfulChanges compare_doubtful_lines(const TestFiles& before, const TestFiles& after);

}  // namespace ez::agents::checks
