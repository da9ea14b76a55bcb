// The hooks of .pre-commit-config.yaml as steps. Local ones run without the program pre-commit. Pure.
#pragma once

#include "checks/plan/step.h"

namespace ez::agents::checks {

inline constexpr const char* kPreCommitFile = ".pre-commit-config.yaml";
// What a hook prints last when none of the staged files is for it.
inline constexpr std::string_view kHookHasNoFiles = "[ez] no files for this hook";

// Without those that are steps of `parts` already. Their scripts expect what staged.sh sets up.
[[nodiscard]] std::vector<ProjectStep> pre_commit_steps(const std::string& text,
                                                        const std::vector<orchestration::ProjectPart>& parts);

}  // namespace ez::agents::checks
