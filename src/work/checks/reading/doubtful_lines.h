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

struct DoubtfulPlace {
  std::string path;
  std::string title;  // of the test; the path, where the line is in no test that was recognised
};

// Where such a line was changed or removed, or follows a new one, which might keep it from running. Only
// files whose outline has a problem are parsed again.
[[nodiscard]] std::vector<DoubtfulPlace> compare_doubtful_lines(const TestFiles& before,
                                                                const TestFiles& after);

}  // namespace ez::agents::checks
