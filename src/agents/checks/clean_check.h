// A task's `verify` on a commit, in a workspace of its own: no file, cache, tool, service or process of the
// agent's is there.
//
// Threads: of the Attempt.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "agents/attempt/attempt.h"
#include "agents/checks/protected_paths.h"

namespace ez::agents::checks {

struct CheckOptions {
  std::chrono::milliseconds timeout{0};  // 0: what is left of the attempt
  // The check of the work itself: it prints into the log, sees the task's output and artifacts, and leaves
  // artifacts and coverage.
  bool of_work = false;
  bool leaves_cache = false;  // for the check of the merge
};

struct CheckRun {
  ProcessOutcome process;
  std::string text;  // the end of what it printed
  std::string output_sha256;
  std::string environment;  // its key; empty: none
  std::string coverage;     // a report that it left
  std::vector<protocol::ArtifactRef> artifacts;
  [[nodiscard]] bool passed() const { return process.succeeded(); }
};

// A limit that stops the check is in `process`; errors are those of the place, the attempt's time and its
// cancellation. A tree other than the work's that breaks the setup counts as one whose check fails.
[[nodiscard]] Result<CheckRun> run_clean_check(Attempt& attempt, const std::string& commit,
                                               const CheckOptions& options = {});

// For the same check on another tree, where it may never end.
[[nodiscard]] CheckOptions limited_by(std::chrono::milliseconds usual);

[[nodiscard]] ProtectedPaths protected_paths_of(const protocol::WorkItem& item);

}  // namespace ez::agents::checks
