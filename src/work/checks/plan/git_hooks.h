// The pre-commit hooks of a repository: the one that git would run, and those that hook managers declare.
//
// Threads: any.
#pragma once

#include "checks/plan/step.h"
#include "git/workspace/git.h"

namespace ez::agents::checks {

// Their scripts expect what staged.sh sets up. GIT_FAILED.
[[nodiscard]] Result<std::vector<ProjectStep>> find_commit_hooks(
    const Git& git, const std::string& commit, const std::vector<orchestration::ProjectPart>& parts);

}  // namespace ez::agents::checks
