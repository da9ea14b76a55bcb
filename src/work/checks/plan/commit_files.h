// The files of a commit at any depth, hidden ones too. Threads: any.
#pragma once

#include "git/workspace/git.h"
#include "languages/file_tree.h"

namespace ez::agents::checks {

// `only`: files and folders; empty: all. GIT_FAILED.
[[nodiscard]] Result<std::vector<std::string>> paths_in_commit(const Git& git, const std::string& commit,
                                                               const std::vector<std::string>& only = {});
[[nodiscard]] Result<languages::FileTree> files_in_commit(const Git& git, const std::string& commit,
                                                          const std::vector<std::string>& only = {});

}  // namespace ez::agents::checks
