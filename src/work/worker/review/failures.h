// What fails with a reviewed commit, as findings. There is no author who could fix it.
#pragma once

#include "checks/compare/project_steps.h"
#include "checks/trials/judged_work.h"

namespace ez::agents {

// One for the tests that fail for one cause, or else one for the check.
[[nodiscard]] std::vector<checks::Finding> findings_of_check(const Workplace& place,
                                                             const checks::WorkChanges& changes,
                                                             const checks::JudgedWork& failed);

[[nodiscard]] std::vector<checks::Finding> findings_of_steps(const Git& git,
                                                             const checks::WorkChanges& changes,
                                                             const checks::StepReport& failed);

}  // namespace ez::agents
