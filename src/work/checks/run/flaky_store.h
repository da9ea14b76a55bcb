// The flaky tests that the workers of one machine have seen: a folder for each repository of a namespace, and
// in it a small JSON file for each test. A file that cannot be read counts as absent.
//
// Bounds: kMaxFlakyTests of a repository; one that has not been flaky for kFlakyDays is forgotten.
// Threads and processes: any number at once; a count may then miss one.
#pragma once

#include "base/result.h"
#include "checks/results/test_results.h"

namespace ez::agents::checks {

inline constexpr std::size_t kMaxFlakyTests = 1'000;
inline constexpr std::int64_t kFlakyDays = 30;

struct FlakyTest {
  std::string name_space;
  std::string repository;
  std::string test;  // its id
  std::string message = "";
  std::string seen_by = "";  // "r12/build"
  std::int64_t seen_ms = 0;
  std::int64_t times = 0;
};

class FlakyStore {
 public:
  // `environments`: the root of the worker's prepared environments.
  explicit FlakyStore(const std::string& environments) : folder_(environments + "/flaky-tests") {}

  [[nodiscard]] bool has(const FlakyTest& test) const;
  [[nodiscard]] Status add(const FlakyTest& test) const;
  [[nodiscard]] Status forget(const FlakyTest& test) const;
  // By repository and test.
  [[nodiscard]] std::vector<FlakyTest> list() const;

 private:
  [[nodiscard]] std::string folder_of(const FlakyTest& test) const;
  [[nodiscard]] std::string path_of(const FlakyTest& test) const;

  std::string folder_;
};

}  // namespace ez::agents::checks
