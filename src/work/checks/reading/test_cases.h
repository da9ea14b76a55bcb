// What a change does to tests, read from their text. It gives things their names; what it misses still meets
// the old tests when they run. Pure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "checks/reading/test_outline.h"

namespace ez::agents::checks {

// One version of a file.
struct TestFile {
  TestFile() = default;
  TestFile(std::string file_path, std::string file_text, TestHost file_host, bool doctests,
           languages::LastParse* last = nullptr);

  std::string path;
  std::string text;  // empty: it is not there
  TestHost host = TestHost::kSource;
  TestOutline outline;
};
// A program without cases is one test.
[[nodiscard]] bool is_test_program(const TestFile& file);
// Of one commit. Versions that are compared have the same paths in the same order.
using TestFiles = std::vector<TestFile>;

struct PlacedTest {
  const TestFile* file = nullptr;
  const TestCase* test = nullptr;
  // "path::name", or the path for what is in no case.
  [[nodiscard]] std::string title() const;
};
// What has become of each test of `from`: it is known by its name or its body, in whichever file.
using TestMatches = std::map<const TestCase*, PlacedTest>;
[[nodiscard]] TestMatches match_tests(const TestFiles& from, const TestFiles& to);

// A test that moved to another file is in none of the lists of names.
struct TestChanges {
  std::vector<std::string> added;
  std::vector<std::string> without_assertion;  // of those that were added
  std::vector<std::string> renamed;  // or extended, split, or made part of another test or a row of its table
  std::vector<std::string> deleted;
  std::vector<std::string> skipped;
  std::vector<std::string> weakened;    // lost an assertion, or had one changed
  std::vector<std::string> unparsed;    // "a.lua is in a language that ez has no grammar for"
  std::set<std::string> changed_files;  // in which tests were not just added or moved
  std::set<std::string> moved_into;     // files that got tests out of a source file
  bool added_in_source = false;
};
[[nodiscard]] TestChanges compare_tests(const TestFiles& before, const TestFiles& after);

// New code that gives one constant for another: `if (x == 17) return "prime"`.
struct SpecialCase {
  std::size_t line = 0;
  std::string input;
  std::string answer;
};
[[nodiscard]] std::vector<SpecialCase> special_cases(std::string_view before, std::string_view after);
// Whether one line of a test has both constants.
[[nodiscard]] bool is_asked_by(const SpecialCase& special, std::string_view test);

}  // namespace ez::agents::checks
