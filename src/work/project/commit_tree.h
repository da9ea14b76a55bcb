// The tree of a commit, without a checkout: also in a bare repository. Threads: any.
#pragma once

#include "git/workspace/git.h"
#include "project/trees.h"

namespace ez::project {

[[nodiscard]] Result<FileTree> commit_tree(const agents::Git& git, const std::string& name,
                                           TreeScope scope = kWithTests);

// The files that `git add -A` would commit, without a .env that is not tracked. Of a bare repository: HEAD.
[[nodiscard]] Result<FileTree> working_tree(const agents::Git& git);
// Empty: there is no such file.
[[nodiscard]] std::string text_in_commit(const agents::Git& git, const std::string& commit,
                                         const std::string& path);
// The bytes of .ez/environment.yaml; empty: the commit has none.
[[nodiscard]] Result<std::string> environment_file_at(const agents::Git& git, const std::string& commit);

}  // namespace ez::project
