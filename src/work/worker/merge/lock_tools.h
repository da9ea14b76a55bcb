// Brings a lock file up to date with merged manifests, by its package manager in the task's sandbox.
//
// Threads: a plain function.
#pragma once

#include "git/workspace/git.h"
#include "workplace/job/job.h"

namespace ez::agents {

// The new text of the file at `path` in `tree`. The tool has the environment of the commit `ours`, may ask
// the hosts of that environment's setup, and gets none of the task's secrets. MERGE_CONFLICT: no tool is
// known for the file, or it failed.
[[nodiscard]] Result<std::string> regenerate_lock_file(const Job& job, const Git& git,
                                                       const std::string& ours, const std::string& tree,
                                                       const std::string& path);

}  // namespace ez::agents
