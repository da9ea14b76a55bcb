// The tests in one file, read from its syntax tree. Pure.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace ez::languages {
struct LastParse;
}

namespace ez::agents::checks {

struct TextSpan {
  std::size_t begin = 0;
  std::size_t end = 0;
};

enum class Assertion {
  kNone,
  kPossible,  // it is there for its effect, which may be to fail
  kKnown,
  kUnparsed,
};

struct Statement {
  std::string text;  // without comments and layout
  Assertion assertion = Assertion::kNone;
  std::ptrdiff_t calls = 0;

  [[nodiscard]] bool may_assert() const { return assertion != Assertion::kNone; }
  [[nodiscard]] bool asserts() const { return assertion >= Assertion::kKnown; }
};

// A possible one counts.
[[nodiscard]] bool has_assertion(const std::vector<Statement>& statements);
// Of the statements that could lead past an assertion, or catch its failure.
[[nodiscard]] std::ptrdiff_t count_branches(const std::vector<Statement>& statements);
// Whether a bare `return` comes before the first assertion.
[[nodiscard]] bool returns_early(const std::vector<Statement>& statements);

enum class TestKind {
  kCase,
  kDoctest,
  kLink,     // without it other tests do not run: `mod x;`, `doctest.testmod()`
  kSupport,  // all test code of a file that is in no case, or the lines of a data file
};

struct TestCase {
  TestKind kind = TestKind::kCase;
  std::string name;
  TextSpan span;
  std::vector<Statement> statements;  // without the name
  std::set<std::string> marks;        // what may keep it from running, or from failing
  std::string region;                 // the key of the region that it lies in; empty: none

  // Its statements as one text.
  [[nodiscard]] std::string body() const;
};

// Test code among other code: a module, a class or a single test.
struct TestRegion {
  std::string key;  // no other region of the file has it
  TextSpan span;
  std::size_t indent = 0;
  bool is_helper = false;  // it has no tests
};

struct TestOutline {
  std::vector<TestCase> cases;
  std::vector<TestRegion> regions;  // in the order of the text
  bool only_tests = false;          // the file has tests and nothing that other code could use
  std::string_view problem;         // why not all of its tests were parsed; empty: they were
};

// What is known of a file apart from its text.
enum class TestHost {
  kSource,
  kTestFile,
  kSnapshot,  // each line is asserted
  kTestData,  // likewise, if the check reads it at all
};

// `doctests`: the project runs the examples of Python and Elixir. Those of Rust always count.
[[nodiscard]] TestOutline outline_of(std::string_view path, std::string_view text, TestHost host,
                                     bool doctests, languages::LastParse* last = nullptr);

}  // namespace ez::agents::checks
