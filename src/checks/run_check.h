// Runs a check on a tree. Attempts, protected checks, merges, the final check, `ez test` and `ez proof` all
// come through run_check().
//
// Threads: of the Workplace.
#pragma once

#include "workplace/visit.h"

namespace ez::agents::checks {

inline constexpr std::size_t kMaxCheckText = 16 * 1024;  // of what a check printed, its end
inline constexpr std::string_view kUnchangedNote = "verdict reused: nothing has changed since the last check";

// Which verdict of the cache (verdict_turn.h) may stand for a run of the check.
enum class Reuse {
  kNever,
  kPassed,
  // For trees that are only compared with the work. A failure serves only in its own run, and a later attempt
  // uses no verdict of an earlier one, so that a retry is judged anew.
  kAny,
};

struct CheckCommand {
  std::string_view script;
  std::chrono::milliseconds timeout{0};  // 0: what is left of the job
  bool logged = true;                    // it prints into the task's log
  Reuse reuse = Reuse::kNever;
  int repetition = 0;        // against flakiness: each number has a verdict of its own
  std::string results = "";  // the Workplace::ez_dir() whose output and artifacts it sees; empty: none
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
  std::vector<protocol::ArtifactRef> artifacts;
  bool cached = false;       // it did not run now
  bool provisional = false;  // its environment was made from another tree, and may not hold for this one
  bool tree_breaks_setup = false;  // as in EnvironmentResponse

  [[nodiscard]] bool passed() const { return ran.ok() && process.succeeded(); }
  // VERIFY_FAILED with "<what> with status N"; or what kept it from running to its end.
  [[nodiscard]] Status verdict(const std::string& what = "the check failed") const;
};

[[nodiscard]] CheckRun run_check(Workplace& place, const CheckCommand& command);
// In a workplace of its own, unless its verdict is known. `check` runs the command there; empty: run_check().
using RunInPlace = std::function<CheckRun(Workplace&)>;
[[nodiscard]] CheckRun check_tree(const Job& job, VisitRequest tree, const CheckCommand& command,
                                  const RunInPlace& check = {});
// With the ignored files that a check of a landed tree has left; `commit` as in bring_ignored(). When it
// fails with them it runs once more without, and sets `repeated`, after which it gets none.
[[nodiscard]] CheckRun run_check_with_outputs(Workplace& place, std::string_view script,
                                              const std::string& commit, bool& repeated);

// Its first line, for the log.
[[nodiscard]] std::string check_name(std::string_view script);

}  // namespace ez::agents::checks
