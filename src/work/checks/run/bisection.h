// Finds the commit of a branch since which a check fails.
#pragma once

#include <functional>

#include "git/workspace/run_merges.h"

namespace ez::agents::checks {

using FailsOn = std::function<Result<bool>(const std::string& commit)>;

// Among the first parents from `green`, where it once passed, to `head`, where it fails. The answer is
// `green` if it fails there too. `suspect` is tried first. Errors: GIT_FAILED, and those of `fails_on`.
[[nodiscard]] Result<std::string> first_failing_commit(const Git& git, const std::string& green,
                                                       const std::string& head, const FailsOn& fails_on,
                                                       const std::string& suspect = "");

}  // namespace ez::agents::checks
