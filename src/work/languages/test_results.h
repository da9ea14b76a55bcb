// What the test runners of one run of a check have reported (docs/workflows/verdict.md). Pure.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace ez::languages {

inline constexpr std::size_t kMaxReportBytes = 128 << 20;  // of one file
inline constexpr std::size_t kMaxResultBytes = 48 << 20;   // in memory, of all tests of one check
inline constexpr std::size_t kMaxRawMessage = 8 * 1024;    // what readers collect of one failure

enum class TestOutcome { kSkipped, kPassed, kFailed };

// How far a failed test came; each kind shows less of the code than the one before.
enum class FailureKind {
  kAssertion,
  kUntold,    // its runner does not say
  kError,     // another exception ended it
  kSetup,     // in a fixture or a hook
  kNoServer,  // the system refused a connection, or could not resolve a name
};

struct TestResult {
  std::string suite;  // a file, package or class; may be empty
  std::string name;
  TestOutcome outcome = TestOutcome::kPassed;
  std::string message = "";  // of a failure: one short line
  std::string failure = "";  // all of it, to be compared and never shown: it may hold secrets
  FailureKind kind = FailureKind::kUntold;
  std::size_t step = 0;  // among the project's test steps, which may have tests of one name

  // It failed before its own assertions.
  [[nodiscard]] bool checked_nothing() const { return kind > FailureKind::kUntold; }
  [[nodiscard]] std::string id() const { return suite.empty() ? name : suite + "::" + name; }
  // Stands for the id where there is no room for it.
  [[nodiscard]] std::string digest() const;
};
using TestList = std::vector<TestResult>;

struct TestResults {
  TestList tests;           // sorted by step, suite and name; equal names are numbered
  bool broken = false;      // a file or package did not compile or load
  bool unfinished = false;  // a runner did not come to its end, or failed outside of its tests
  bool partial = false;     // tests have run that are not listed
  std::size_t bytes = 0;    // in memory, roughly

  [[nodiscard]] const TestResult* find(const TestResult& test) const;
  [[nodiscard]] std::size_t count(TestOutcome outcome) const;
  [[nodiscard]] TestList with(TestOutcome outcome) const;
  [[nodiscard]] bool ran_none() const { return !partial && count(TestOutcome::kSkipped) == tests.size(); }
};

// Collects the tests of one report, or of several.
class TestCollector {
 public:
  using Mask = std::function<std::string(std::string_view)>;  // cuts secrets out, before a text is shortened
  explicit TestCollector(Mask mask = {}) : mask_(std::move(mask)) {}

  void add(std::string_view suite, std::string_view name, TestOutcome outcome, std::string_view message = {},
           FailureKind kind = FailureKind::kUntold);
  // Leaves `other` empty. Tests without a suite get `suite`.
  void take(TestCollector& other, std::string_view suite = {});
  [[nodiscard]] bool is_full() const { return results.bytes > kMaxResultBytes; }
  [[nodiscard]] TestResults finish();

  TestResults results;    // in the order of their arrival
  bool reported = false;  // a runner has spoken, also one without tests
  std::size_t failures = 0;

 private:
  Mask mask_;
};

// Of a word in a hook's report.
[[nodiscard]] FailureKind failure_kind_of(std::string_view word);
[[nodiscard]] bool lists_test(const TestList& tests, const TestResult& test);
[[nodiscard]] std::vector<std::string> ids_of(const TestList& tests);
// The names and messages of the first failures, a line each; empty: there are none.
[[nodiscard]] std::string failures_text(const TestList& failed);
// Whether a compiler or an interpreter says in this output that it could not build or load something.
[[nodiscard]] bool tells_of_build_failure(std::string_view output);

}  // namespace ez::languages
