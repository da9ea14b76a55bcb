// What this process can tell about a repository without starting git. Threads: any.
#pragma once

#include "git/workspace/git.h"

namespace ez::agents {

// For Git::commit_of(), and with the id of its tree for tree_ish().
void remember_commit(const Git& git, const std::string& id, const std::string& tree = "");
// The commit's tree if that is known, else the commit. Commits of one tree then share cached answers.
[[nodiscard]] std::string tree_ish(const Git& git, const std::string& commit);
// As `git branch --show-current` in the working tree by which `git` was opened.
[[nodiscard]] Result<std::string> checked_out_branch(const Git& git);

}  // namespace ez::agents
