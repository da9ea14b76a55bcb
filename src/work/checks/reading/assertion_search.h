// Whether a test can fail in any way but a crash. Whatever might be an assertion, or a helper that has one,
// is taken for one. Pure.
#pragma once

#include "checks/reading/test_cases.h"

namespace ez::agents::checks {

class AssertionSearch {
 public:
  explicit AssertionSearch(const TestFile& file);

  [[nodiscard]] bool has_no_assertion(const TestCase& test) const;
  // False too when its name says that it only looks for a crash.
  [[nodiscard]] bool asserts_nothing(const TestCase& test) const;

 private:
  bool readable_ = false;
  std::set<std::string> helpers_;  // names that the file defines, or imports from other test code
};

}  // namespace ez::agents::checks
