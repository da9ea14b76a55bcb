// Whether a test that was renamed, split, extended or turned into rows of a table still asserts all that it
// did, read from its text. Pure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "checks/reading/test_cases.h"

namespace ez::agents::checks {

enum class Rewrite {
  kLoses,    // an assertion or a value of the test is gone, or that could not be told
  kInPlace,  // the test itself has each assertion, or a stricter form of it
  kRegrouped,
};

// The new and changed cases of one version of a file. The work of all calls together is bounded.
class RewrittenTests {
 public:
  // `file` outlives it.
  explicit RewrittenTests(const TestFile& file) : file_(file) {}

  // `origin`: the case as it was; null: it is new.
  void add(const TestCase& test, const TestCase* origin) { written_.push_back({&test, origin}); }
  [[nodiscard]] Rewrite rewrite_of(const TestCase& was);

 private:
  using Tokens = std::vector<std::string>;
  struct Assertion {
    std::string text;
    Tokens tokens;  // with the values of local variables in their places
  };
  struct Reading {
    std::vector<Assertion> assertions;
    std::set<std::string> parameters;  // of its head and its loops
    std::set<std::string> inputs;      // constants, calls and tables outside of its assertions
    bool is_table = false;
  };
  struct Written {
    const TestCase* test = nullptr;
    const TestCase* origin = nullptr;
    Reading reading{};
    Tokens source{};  // all of it, and the tables of the file that it names
  };
  class Matcher;

  [[nodiscard]] static Reading reading_of(const TestCase& test);
  void read_written();

  const TestFile& file_;
  std::vector<Written> written_;
  bool is_read_ = false;
  std::ptrdiff_t steps_left_ = 2'000'000;
};

}  // namespace ez::agents::checks
