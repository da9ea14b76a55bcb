// Which names stand for one repository: a clone, its linked worktrees, the address of its `origin` in any
// spelling, and other clones of that address. Reads a few small files of git, and runs nothing.
//
// Threads: any.
#pragma once

#include <string>
#include <vector>

namespace ez::knowledge {

// Those of `others` that are the same repository as `name`, without `name` itself. All are names as
// repository_name() gives them.
[[nodiscard]] std::vector<std::string> same_repositories(const std::string& name,
                                                         const std::vector<std::string>& others);

}  // namespace ez::knowledge
