// The test files and fixtures that an arbiter has edited, as a correction (orchestration/goal/corrections.h).
//
// Threads: of the Workplace.
#pragma once

#include "workplace/workplace.h"

namespace ez::agents {

struct DisputedTrees {
  std::string base;          // of the disputing work
  std::string without_work;  // that, with the tests in force
  std::string with_work;     // what the arbiter begins with
};

// Undoes in the working tree what the work has done to the tests.
[[nodiscard]] Result<DisputedTrees> lay_disputed_tests(const Workplace& place);
// Null: it has changed none. CHECK_REFUSED unless each requirement in those files is seen to fail.
[[nodiscard]] Result<Value> take_test_correction(const Workplace& place, const DisputedTrees& trees);

}  // namespace ez::agents
