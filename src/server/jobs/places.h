// What a repository says of the work of runs, by a few calls of git however many they are.
#pragma once

#include <vector>

#include "git/workspace/git.h"
#include "jobs/status.h"

namespace ez::jobs {

// Sets those members of each. GIT_FAILED.
[[nodiscard]] Status find_places(const agents::Git& git, const std::vector<JobRun*>& runs);

// The tops of all its working trees.
[[nodiscard]] Result<std::vector<std::string>> working_trees(const agents::Git& git);

}  // namespace ez::jobs
