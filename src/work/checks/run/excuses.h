// Decides whether a check passes although tests in it have failed: tests that failed before the change, and
// flaky ones (docs/adr/0216-test-results.md). No failed run is turned into a pass. The whole script runs
// again while its runners go on past just the old failures, and has to end with 0.
//
// Threads: any number at once.
#pragma once

#include "checks/results/test_comparison.h"
#include "checks/run/run_check.h"
#include "verdict/evidence.h"

namespace ez::agents::checks {

inline constexpr std::size_t kMaxExcusedTests = 200;  // evidence has room for their digests

// One more run of the check; the members are as in CheckCommand.
struct ExtraRun {
  bool before = false;  // on the tree without the change
  TestList only = {};
  TestList excused = {};
  int repetition = 0;
};

struct Excuses {
  std::function<Result<CheckRun>(const ExtraRun&)> run;
  bool has_before = false;
  // A change is on trial, and its own tests may not be flaky. Otherwise the tree has landed.
  bool of_change = false;
  // Whether a test that failed without the change may go on failing. Empty: none may.
  std::function<bool(const TestResult&)> may_stay = {};
  bool may_change = false;  // also in another way
  bool foreseen = false;    // the first run went on past foreseen_failures(), of which none is excused yet
};

// The tests that a slow check is expected to fail in this run. Going on past them at once saves the second
// run.
[[nodiscard]] TestList foreseen_failures(const Job& job, std::string_view script);
void foresee_failures(const Job& job, std::string_view script, const CheckRun& before);

// The run that decides: `first`, or a later one that lists what was excused.
[[nodiscard]] CheckRun settle_check(const Job& job, CheckRun first, const Excuses& excuses);

// Takes the shortfall from a run without tests, if none ran before the work either. For protected work under
// a gate, only where the runner has built the project: Go, cargo and Maven.
void allow_mere_build(const Workplace& place, CheckRun& run);

// A check after the attempt: at a merge, on the final tree, or for a person. It excuses no old failure that
// the attempt has not, and has to run tests if it did then. `before` may be empty.
using CheckOnCommit = std::function<CheckRun(const std::string& commit, const CheckCommand&)>;
[[nodiscard]] CheckRun check_as_agreed(const Job& job, const CheckCommand& command, const std::string& commit,
                                       const std::string& before, bool of_change, const CheckOnCommit& check);
// The attempt's `tests` (docs/formats/proof.md), whose `terms` are handed on to those checks. `run` has
// tests. `changed`: old failures that were let fail in another way.
[[nodiscard]] verdict::TestsEvidence test_evidence(const CheckRun& run, const TestList& red_before,
                                                   const LostTests& lost, const TestList& changed);
// Whether those terms name it as an old failure.
[[nodiscard]] bool is_agreed_failure(const Job& job, const TestResult& test);
// Whether they let old failures change.
[[nodiscard]] bool is_change_agreed(const Job& job);

[[nodiscard]] bool is_known_flaky(const Job& job, const TestResult& test);
void remember_flaky(const Job& job, const TestResult& test);

// For people: tests that failed before their own assertions; there is at least one.
[[nodiscard]] protocol::Remark setup_remark(const TestList& tests);
// For people: what was excused, and which reports were ignored.
[[nodiscard]] std::vector<protocol::Remark> test_remarks(const CheckRun& run);

}  // namespace ez::agents::checks
