// The changed lines that a test could run, and the finding about those that none did.
#pragma once

#include "checks/compare/check_run.h"
#include "checks/reading/coverage.h"
#include "checks/reading/work_changes.h"

namespace ez::agents::checks {

// Without stubs, and without what the project leaves out of its own coverage. GIT_FAILED.
[[nodiscard]] Result<WatchedLines> changed_code_lines(const Git& git, const WorkChanges& changes);
// Those of them for which runners are asked: none of a language whose tests start programs unobserved.
[[nodiscard]] Result<WatchedLines> lines_to_watch(const Git& git, const WorkChanges& changes);

void report_lines_not_run(const CheckRun& work, const WatchedLines& lines, verdict::Evidence& evidence);

}  // namespace ez::agents::checks
