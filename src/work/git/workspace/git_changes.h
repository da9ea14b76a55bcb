// What lies in a person's working tree and is in no commit, for a run that is to have it.
//
// Threads: a plain function. The working tree, its index and its branch are only read.
#pragma once

#include <string>
#include <vector>

#include "git/workspace/git.h"

namespace ez::agents {

// The changes of the working tree in which `path` lies, without ignored files, as a commit on top of `start`,
// on no branch; `start` itself when nothing was changed. A run that begins with it has the changes on its own
// branch, and nothing of the person's moves. INVALID_ARGUMENT when the run would not begin there: `start` is
// not what is checked out, or the run's `branch` (may be empty) exists already. REPOSITORY_INVALID,
// GIT_FAILED. `except`: absolute paths that stay as they are in `start`. `module_depth`: so many levels of
// submodules get such a commit too, which only this clone has.
[[nodiscard]] Result<std::string> commit_changes(const std::string& path, const std::string& start,
                                                 const std::string& branch,
                                                 const std::vector<std::string>& except = {},
                                                 int module_depth = 0);
// Only the tree of that commit. `git` was opened by a working tree, which is at `head`.
[[nodiscard]] Result<std::string> tree_with_changes(const Git& git, const std::string& head,
                                                    const std::vector<std::string>& except = {},
                                                    int module_depth = 0);
// Whether commit_changes() has made it.
[[nodiscard]] Result<bool> is_snapshot(const Git& git, const std::string& commit);

// An absent one is not copied. IO_FAILED, DISK_FULL.
[[nodiscard]] Status copy_index_file(const std::string& from, const std::string& to);

}  // namespace ez::agents
