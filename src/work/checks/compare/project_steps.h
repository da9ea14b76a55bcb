// Judges a change by the project's format, lint, hook, type and build steps (docs/workflows/verdict.md).
//
// Errors: those of plan_steps() and run_steps(). Threads: any number at once.
#pragma once

#include "checks/compare/findings.h"
#include "checks/run/run_check.h"

namespace ez::agents::checks {

struct StepReport {
  std::string failure;         // "`ruff check` fails"; empty: nothing blocks the change
  std::vector<Finding> flags;  // for a reviewer or a person
  std::string details;         // of either, for the author
  std::vector<protocol::Remark> remarks;
  std::optional<verdict::StepsEvidence> evidence;  // nullopt: there is nothing to say

  // With a failure: as a check that has failed.
  [[nodiscard]] CheckRun as_failed_run() const;
};

// The steps of the parts that an author's work touches, also with their settings as they were.
[[nodiscard]] Result<StepReport> judge_work_steps(const Job& job, const Git& git, const std::string& before,
                                                  const std::string& work);
// All steps. The evidence compares `commit` with the run's base; only what `before` lacks blocks it.
[[nodiscard]] Result<StepReport> judge_merged_steps(const Job& job, const std::string& before,
                                                    const std::string& commit);

}  // namespace ez::agents::checks
