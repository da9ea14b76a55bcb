// Finds what a merge breaks without any conflict of lines: a name, key or test that is now defined twice, or
// a data file that no longer parses. A check may pass all the same, since one test can hide the other.
//
// Threads: a plain function.
#pragma once

#include <span>

#include "git/workspace/workspace.h"
#include "workplace/job/job.h"

namespace ez::agents {

struct DamagedMerge {
  std::size_t index = 0;
  std::string path;
  std::string damage;
};
// The first of them. It takes one git process unless both sides of a merge changed the same file. Files of
// more than 4 MiB are not read. The job's log names those that do not parse. GIT_FAILED.
[[nodiscard]] Result<std::optional<DamagedMerge>> find_damaged_merge(const Git& git,
                                                                     std::span<const MergedTree> landings,
                                                                     const Job& job);

}  // namespace ez::agents
