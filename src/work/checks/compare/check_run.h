// The result of a check on one tree, or of one of a project's suites. Pure.
// run/stored_result.cc lists the members that a run sets, to store them.
#pragma once

#include "checks/hunks/mutation_report.h"
#include "checks/results/test_results.h"
#include "protocol/work_item.h"
#include "sandbox/process.h"

namespace ez::agents::checks {

inline constexpr std::size_t kMaxCheckText = 16 * 1024;  // of what a check printed, its end

struct CheckRun {
  // Why there is no verdict: the place failed, or the job's time is over. A limit of the check itself is in
  // `process`.
  Status ran;
  ProcessOutcome process;
  std::optional<std::int64_t> failed_with;  // the exit code of the check, or of the place's start script
  std::string text;                         // the end of what it printed
  std::string output_sha256;
  std::string environment;  // its key; empty: none
  std::string coverage;     // the reports that it left
  std::vector<MutationReport> mutation_reports;
  std::vector<protocol::ArtifactRef> artifacts;
  bool clean = true;         // it saw no file that a fresh checkout lacks
  bool cached = false;       // it did not run now
  bool provisional = false;  // its environment was made from another tree, and may not hold for this one
  bool tree_breaks_setup = false;  // as in EnvironmentResponse

  std::shared_ptr<const TestResults> tests;  // null: no runner reported
  std::vector<std::string> report_notes;     // on reports that were ignored
  TestList excused;                          // of its command, like the next
  TestList only;
  std::string shortfall;        // why its status of 0 says nothing, such as "it ran no tests"
  bool refused = false;         // for that
  bool hides_failure = false;   // its status is 0, but a test failed or did not load
  std::string first_failure;    // a test and its message
  std::size_t named_bytes = 0;  // of `text`, which begins with the failed tests
  // Where the check has several suites, those that ran. The members above are then their sum.
  std::vector<CheckRun> suites;
  std::size_t step = 0;  // of a suite: its place among them
  std::string name;      // likewise, as in ProjectStep
  std::string script;

  // Of settle_tests(): why tests were excused, and whether failed ones were run again.
  TestList old_failures;
  TestList flaky;
  bool retried = false;
  bool failed_before = false;  // it fails, and is no better without the change
  bool left_out = false;       // a suite of that kind, without which the others decide
  TestList new_failures;
  std::string regression;  // how it is worse than without the change, as in Regression

  [[nodiscard]] bool passed() const { return ran.ok() && process.succeeded() && !refused && !hides_failure; }
  [[nodiscard]] bool is_slow() const;
  // Slow, or with many tests. In a job, a smaller check runs whole on every tree.
  [[nodiscard]] bool is_large() const;
  [[nodiscard]] TestList failures() const { return tests ? tests->with(TestOutcome::kFailed) : TestList(); }
  // Null: it has no such suite.
  [[nodiscard]] const CheckRun* suite(std::size_t place) const;
  [[nodiscard]] bool leaves_out(std::size_t place) const;
  // After `suites` has changed.
  void add_up_suites();
  // Leaves out the suites that `work` has left out.
  void leave_out_like(const CheckRun& work);
  [[nodiscard]] bool lists_all_tests() const {
    return tests && !tests->partial && !tests->broken && !tests->unfinished;
  }
  // It failed because something did not compile or load, and no test failed by itself.
  [[nodiscard]] bool did_not_build() const;
  // Makes it fail if it has a shortfall.
  void demand_tests();
  // Puts the failed tests first in `text`, and among them those that are not `old`.
  void name_failures(const TestList& old = {});
  // VERIFY_FAILED with "<what> with status N"; or what kept it from running to its end.
  [[nodiscard]] Status verdict(const std::string& what = "the check failed") const;
};

// Whether `run` fails in more than what was excused, tolerated or left out in `work`.
[[nodiscard]] bool fails_beyond(CheckRun run, const CheckRun& work);

}  // namespace ez::agents::checks
