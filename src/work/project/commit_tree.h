// The tree of a commit, without a checkout: also in a bare repository. Threads: any.
#pragma once

#include "git/workspace/git.h"
#include "project/trees.h"

namespace ez::project {

[[nodiscard]] Result<FileTree> commit_tree(const agents::Git& git, const std::string& commit,
                                           TreeScope scope = kWithTests);

}  // namespace ez::project
