// Takes back what a person's own hooks have done to their files, when the commit is not made. pre-commit and
// lint-staged take uncommitted edits out of the files for a while, and lose them if they are interrupted.
//
// The caller holds lock_updates().
#pragma once

#include "git/workspace/git.h"
#include "jobs/file_swap.h"

namespace ez::jobs {

// Before each commit with hooks. `index`: that it is made from. `planned`: its tree if no hook changes a
// thing. GIT_FAILED, IO_FAILED, DISK_FULL.
[[nodiscard]] Status keep_files_before_hooks(const agents::Git& git, const FileSwap& swap,
                                             const std::string& index, const std::string& planned);
// Before take_back(). What an editor has saved meanwhile stays. Does nothing if no hooks have run.
[[nodiscard]] Status take_back_hooks(const agents::Git& git, const FileSwap& swap, const std::string& index);

}  // namespace ez::jobs
