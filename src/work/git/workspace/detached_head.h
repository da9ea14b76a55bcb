// The HEAD of a worktree of ez's own. Threads: one for each worktree.
#pragma once

#include "git/workspace/git.h"

namespace ez::agents {

// `lock`: as in GitCall. GIT_FAILED.
[[nodiscard]] Status detach_head(const Git& git, const std::string& git_dir, const std::string& commit,
                                 const FileLock* lock = nullptr);

}  // namespace ez::agents
