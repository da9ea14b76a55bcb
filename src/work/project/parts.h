// The parts of a project and their steps, learned from its CI, its task runners and its manifests.
#pragma once

#include <vector>

#include "languages/file_tree.h"
#include "orchestration/file/environment.h"
#include "project/ci/jobs.h"

namespace ez::project {

// Sets `parts` and `not_run`.
void learn_parts(const languages::FileTree& tree, const std::vector<CiJob>& jobs,
                 orchestration::Environment& environment);

}  // namespace ez::project
