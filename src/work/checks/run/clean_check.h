// A task's `verify` on a commit, in a workspace of its own: no file, cache, tool, service or process of the
// agent's is there.
//
// Threads: any number at once.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "checks/reading/protected_paths.h"
#include "checks/run/run_check.h"

namespace ez::agents::checks {

struct CheckOptions {
  std::chrono::milliseconds timeout{0};  // 0: what is left of the attempt
  // The check of the work itself: it prints into the log, sees the task's output and artifacts, and leaves
  // artifacts. This is where the work was done; null for any other tree.
  const Workplace* of_work = nullptr;
  bool leaves_cache = false;    // its build outputs serve later checks, once this tree has landed
  Reuse reuse = Reuse::kNever;  // for other trees; the work takes a pass, unless this is a repetition
  int repetition = 0;           // as in CheckCommand, like the next four
  TestList only = {};
  TestList excused = {};
  std::optional<std::size_t> suite = {};
  WatchedLines watched = {};
  bool fills_build_cache = false;  // for the trees that descend from this one
};

// A limit that stops the check is in `process`; errors are those of the place, the attempt's time and its
// cancellation. A tree other than the work's that breaks the setup counts as one whose check fails.
[[nodiscard]] Result<CheckRun> run_clean_check(const Job& job, const std::string& commit,
                                               const CheckOptions& options = {});

// For the same check on another tree, where it may never end, and where a known verdict serves.
[[nodiscard]] CheckOptions limited_by(std::chrono::milliseconds usual);

// The output and artifacts of one Workplace::ez_dir() into another.
[[nodiscard]] Status copy_results(const std::string& from, const std::string& to);

[[nodiscard]] ProtectedPaths protected_paths_of(const protocol::WorkItem& item);

}  // namespace ez::agents::checks
