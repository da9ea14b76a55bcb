// Which paths of a workspace are no part of the project.
#pragma once

#include "base/cancellation.h"
#include "git/workspace/workspace.h"
#include "runners/llm/tree_files.h"

namespace ez::agents {

// What a commit would leave out now: untracked paths that git ignores, and what the setup installed. Where
// git cannot tell, the folders that package managers make.
[[nodiscard]] TreeFiles::IsIgnored ignored_paths(const Workspace& workspace, const Cancellation& cancel);

}  // namespace ez::agents
