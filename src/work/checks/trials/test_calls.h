// The functions that tests call and the files that they depend on, read from their text.
//
// Bounds: a test in a very large file, or beyond the first 100 files, calls none. Threads: any.
#pragma once

#include <set>

#include "checks/results/test_results.h"
#include "git/workspace/git.h"

namespace ez::agents::checks {

// The paths of those that have any of them.
[[nodiscard]] Result<std::vector<std::string>> programs_with_words(const Git& git, const std::string& commit,
                                                                   const std::set<std::string_view>& words);
[[nodiscard]] Result<std::set<std::string>> calls_of_tests(const Git& git, const std::string& commit,
                                                           const TestList& tests);
// Whether the file of one of the tests names one of `paths`, directly or through other files. True where
// that cannot be told.
[[nodiscard]] Result<bool> may_depend_on(const Git& git, const std::string& commit, const TestList& tests,
                                         std::vector<std::string> paths);
// Those of `tests` whose files are among `paths` or name them, directly or through other files. The nearest
// are always taken, and further ones up to a quarter of all. Others may be affected too.
[[nodiscard]] Result<TestList> tests_near(const Git& git, const std::string& commit, const TestList& tests,
                                          std::vector<std::string> paths);
// Of a line that defines the function or class; for git and RE2 alike.
[[nodiscard]] std::string definition_pattern(const std::string& name);

}  // namespace ez::agents::checks
