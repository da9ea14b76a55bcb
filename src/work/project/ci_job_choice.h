// Chooses the CI jobs that run here, and makes steps of their blocks (docs/adr/projects.md, ADR 312).
#pragma once

#include "project/ci/checks.h"

namespace ez::project {

// `jobs` outlives the result.
[[nodiscard]] ChosenChecks checks_of_ci(const languages::FileTree& tree, const std::vector<CiJob>& jobs);

}  // namespace ez::project
