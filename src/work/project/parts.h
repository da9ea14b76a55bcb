// The parts of a project and their steps, learned from its CI, its task runners and its manifests.
#pragma once

#include <vector>

#include "languages/file_tree.h"
#include "orchestration/file/environment.h"
#include "project/ci/jobs.h"

namespace ez::project {

// For each step of each part, in their order: where `jobs` has it, or null.
using StepBlocks = std::vector<const CiCommand*>;

// Sets `parts` and `not_run`.
StepBlocks learn_parts(const languages::FileTree& tree, const std::vector<CiJob>& jobs,
                       orchestration::Environment& environment);

}  // namespace ez::project
