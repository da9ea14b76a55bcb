// What a project's tests need around them: services, variables and copies of example files.
#pragma once

#include <vector>

#include "orchestration/file/environment.h"
#include "project/parts.h"

namespace ez::project {

// Fills `services`, `env` and `files`, and adds the services that ez cannot provide to `not_run`.
// Call it after learn_parts(): a step gets the variables that CI gives to it alone.
void learn_needs(const languages::FileTree& tree, const std::vector<CiJob>& jobs, const StepBlocks& blocks,
                 orchestration::Environment& out);

}  // namespace ez::project
