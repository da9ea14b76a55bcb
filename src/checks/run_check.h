// Runs a check on a tree. Attempts, protected checks, merges, the final check, `ez test` and `ez proof` all
// come through run_check().
//
// Threads: of the Workplace.
#pragma once

#include "workplace/visit.h"

namespace ez::agents::checks {

inline constexpr std::size_t kMaxCheckText = 16 * 1024;  // of what a check printed, its end

struct CheckCommand {
  std::string_view script;
  std::chrono::milliseconds timeout{0};  // 0: what is left of the job
  bool logged = true;                    // it prints into the task's log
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

  [[nodiscard]] bool passed() const { return ran.ok() && process.succeeded(); }
  // VERIFY_FAILED with "<what> with status N"; or what kept it from running to its end.
  [[nodiscard]] Status verdict(const std::string& what = "the check failed") const;
};

[[nodiscard]] CheckRun run_check(Workplace& place, const CheckCommand& command);
// In a workplace of its own.
[[nodiscard]] CheckRun check_tree(const Job& job, VisitRequest tree, const CheckCommand& command);
// With the ignored files that earlier checks of the run have left, such as build outputs. When it fails with
// them it runs once more without, unless `repeated` says that this was done before.
[[nodiscard]] CheckRun run_check_with_cache(Workplace& place, std::string_view script, bool& repeated);

// Its first line, for the log.
[[nodiscard]] std::string check_name(std::string_view script);

}  // namespace ez::agents::checks
