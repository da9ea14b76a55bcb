// Judges a change by the project's format, lint, hook, type and build steps (docs/workflows/verdict.md).
//
// Errors: those of Runs and Trees. Threads: any number at once.
#pragma once

#include "base/remark.h"
#include "checks/compare/findings.h"
#include "checks/compare/runs.h"

namespace ez::agents::checks {

// Work is also tried with its tools' settings as they were. The evidence of a merge compares it with the
// run's first commit, and only what its own base lacks blocks it.
enum class Occasion { kWork, kReview, kMerge };

struct StepReport {
  std::string failure;  // "`ruff check` fails"; empty: nothing blocks the change
  std::vector<std::string> failed_commands;
  std::vector<Finding> flags;  // for a reviewer or a person
  std::string details;         // of either, for the author
  std::vector<Remark> remarks;
  std::optional<verdict::StepsEvidence> evidence;  // nullopt: there is nothing to say

  // With a failure: as a check that has failed.
  [[nodiscard]] CheckRun as_failed_run() const;
};

// All steps run, since a part may depend on one that is touched.
[[nodiscard]] Result<StepReport> compare_project_steps(Runs& runs, const Trees& trees,
                                                       const std::string& base, const std::string& tip,
                                                       Occasion occasion);

}  // namespace ez::agents::checks
