// Runs a check on a tree. Attempts, protected checks, merges, the final check, `ez test` and `ez proof` all
// come through run_check().
//
// Threads: of the Workplace.
#pragma once

#include "checks/compare/check_run.h"
#include "checks/reading/coverage.h"
#include "checks/run/stored_result.h"
#include "workplace/visit.h"

namespace ez::agents::checks {

inline constexpr std::string_view kUnchangedNote = "verdict reused: nothing has changed since the last check";
inline constexpr std::string_view kWithoutOutputsNote =
    "the check failed; once more without what the earlier one had left";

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
  std::optional<std::size_t> suite = {};  // of several, only this one is needed
  WatchedLines watched = {};              // runners that can be told report which of these have run
};

[[nodiscard]] CheckRun run_check(Workplace& place, const CheckCommand& command);

// In a workplace of its own, unless its verdict is known. `check` runs the command there; empty: run_check().
using RunInPlace = std::function<CheckRun(Workplace&)>;
[[nodiscard]] CheckRun check_tree(const Job& job, VisitRequest tree, const CheckCommand& command,
                                  const RunInPlace& check = {});
// Of a check_tree() that has passed in this run, without preparing its environment. Nullopt: not known.
[[nodiscard]] std::optional<StoredResult> remembered_pass(const Job& job, const Git& git,
                                                          const std::string& commit, std::string_view script);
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
