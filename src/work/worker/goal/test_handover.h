// What a test writer has left in its tree, sorted into tests and fixtures, and tried.
//
// Threads: of the Workplace.
#pragma once

#include "worker/goal/test_trials.h"

namespace ez::agents {

struct TestHandover {
  Value output;                       // of the task: commit, files, and verdicts by requirement
  std::vector<std::string> problems;  // that the writer may fix; `output` stands without that
  std::string details;
  std::vector<WrittenTest> tests;
  Value::List fixtures;
  std::vector<std::string> changed_fixtures;  // those that were there before
};

// `base`: the tree that the writer began with. Tests that were good in `earlier` are not tried again.
// CHECK_REFUSED: nothing of it can be taken.
[[nodiscard]] Result<TestHandover> take_written_tests(const Workplace& place, const std::string& base,
                                                      const TestHandover& earlier);

}  // namespace ez::agents
