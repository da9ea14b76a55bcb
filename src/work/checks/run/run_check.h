// Runs a check on a tree. Attempts, protected checks, merges, the final check, `ez test` and `ez proof` all
// come through run_check().
//
// Threads: of the Workplace.
#pragma once

#include "checks/hunks/mutation_report.h"
#include "checks/results/test_results.h"
#include "workplace/visit.h"

namespace ez::agents::checks {

inline constexpr std::size_t kMaxCheckText = 16 * 1024;  // of what a check printed, its end
inline constexpr std::string_view kUnchangedNote = "verdict reused: nothing has changed since the last check";
inline constexpr std::string_view kWithoutOutputsNote =
    "the check failed; once more without what the earlier one had left";

// Which verdict of the cache (verdict_turn.h) may stand for a run of the check.
enum class Reuse {
  kNever,
  kPassed,
  // For trees that are only compared with the work. A failure serves only in its own run, and a later attempt
  // uses no verdict of an earlier one, so that a retry is judged anew.
  kAny,
  kBaseline,  // as kAny, and that of an earlier run's baseline (baseline_store.h)
};

struct CheckCommand {
  std::string_view script;
  std::chrono::milliseconds timeout{0};  // 0: check_timeout()
  bool logged = true;                    // it prints into the task's log
  Reuse reuse = Reuse::kNever;
  int repetition = 0;        // against flakiness: each number has a verdict of its own
  std::string results = "";  // the Workplace::ez_dir() whose output and artifacts it sees; empty: none
  TestList only = {};        // runners that can be told run just these; empty: all
  TestList excused = {};     // runners that can be told go on past their failures, and past no others
  bool needs_clean = true;   // a known verdict serves only if it is clean
};

struct CheckRun {
  // Why there is no verdict: the place failed, or the job's time is over. A limit of the check itself is in
  // `process`.
  Status ran;
  ProcessOutcome process;
  std::optional<std::int64_t> failed_with;  // the exit code of the check, or of the place's start script
  std::string text;                         // the end of what it printed
  std::string output_sha256;
  std::string environment;  // its key; empty: none
  std::string coverage;     // a report that it left
  std::vector<MutationReport> mutation_reports;
  std::vector<protocol::ArtifactRef> artifacts;
  bool clean = true;         // it saw no file that a fresh checkout lacks
  bool cached = false;       // it did not run now
  bool provisional = false;  // its environment was made from another tree, and may not hold for this one
  bool tree_breaks_setup = false;  // as in EnvironmentResponse

  std::shared_ptr<const TestResults> tests;  // null: no runner reported. Shared with the cache
  std::vector<std::string> report_notes;     // on reports that were ignored
  TestList excused;                          // of its command, like the next
  TestList only;
  std::string store_key;        // of a baseline; empty: its verdict serves no other task
  std::string shortfall;        // why its status of 0 says nothing, such as "it ran no tests"
  bool refused = false;         // for that
  bool hides_failure = false;   // its status is 0, but a test failed or did not load
  std::string first_failure;    // a test and its message
  std::size_t named_bytes = 0;  // of `text`, which begins with the failed tests
  // Of settle_check(): why tests were excused, and whether failed ones were run again.
  TestList old_failures;
  TestList flaky;
  bool retried = false;

  [[nodiscard]] bool passed() const { return ran.ok() && process.succeeded() && !refused && !hides_failure; }
  [[nodiscard]] bool is_slow() const;  // a quick check runs whole on every tree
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

[[nodiscard]] CheckRun run_check(Workplace& place, const CheckCommand& command);
// Whether `run` fails in more than the tests that were excused or tolerated in `work`.
[[nodiscard]] bool fails_beyond(const CheckRun& run, const CheckRun& work);
// In a workplace of its own, unless its verdict is known. `check` runs the command there; empty: run_check().
using RunInPlace = std::function<CheckRun(Workplace&)>;
[[nodiscard]] CheckRun check_tree(const Job& job, VisitRequest tree, const CheckCommand& command,
                                  const RunInPlace& check = {});
// With the files that bring_ignored() has `brought`. When it fails with them it runs once more without, and
// sets `repeated`.
[[nodiscard]] CheckRun run_check_with_outputs(Workplace& place, const CheckCommand& command,
                                              const std::vector<std::string>& brought, bool& repeated);
// The first of those two runs.
[[nodiscard]] CheckRun run_check_beside(Workplace& place, const CheckCommand& command,
                                        const std::vector<std::string>& brought);

// Its first line, for the log.
[[nodiscard]] std::string check_name(std::string_view script);

}  // namespace ez::agents::checks
