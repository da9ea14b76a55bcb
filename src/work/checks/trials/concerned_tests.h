// Which tests can tell a tree from one that has other versions of some test files
// (docs/workflows/verdict.md).
//
// Threads: any.
#pragma once

#include "checks/reading/work_changes.h"
#include "checks/results/test_results.h"

namespace ez::agents::checks {

struct ConcernedTests {
  TestList tests;
  std::string why_all;  // not empty: they cannot be told apart from the others
};

struct ConcernRequest {
  const Git& git;
  const ProtectedPaths& paths;
  const WorkChanges& changes;
  const TestResults& before;  // of the whole check, like the next
  const TestResults& work;
};

// For the work with its guarded files as they were.
[[nodiscard]] Result<ConcernedTests> earlier_tests_concerned(const ConcernRequest& request);
// For WorkChanges::base_with_new_tests().
[[nodiscard]] Result<ConcernedTests> new_tests_concerned(const ConcernRequest& request);

// Whether that line of the test file `text` may change what tests in other files see.
[[nodiscard]] bool changes_shared_state(std::string_view line, std::string_view text);
// Whether a runner's name of a suite stands for that file: by its path from some folder, module or class.
[[nodiscard]] bool is_suite_of(std::string_view suite, std::string_view path);

}  // namespace ez::agents::checks
