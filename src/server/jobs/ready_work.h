// The size of work that waits, and what it conflicts with, for a list that is read every second. One call of
// git tells the files; only work that shares a file is merged, once.
//
// Threads: any.
#pragma once

#include "git/workspace/git.h"

namespace ez::jobs {

struct ReadyWork {
  std::string job, base, head;
  // From inspect_ready_work():
  std::int64_t added = 0, removed = 0;
  std::vector<std::string> conflicts = {};  // files
  std::string conflicts_with = "";          // an earlier job; empty: the person's branch
};

// `works`: the oldest first. Merges that one call has no time for are left to the next. GIT_FAILED.
[[nodiscard]] Status inspect_ready_work(const agents::Git& git, std::vector<ReadyWork>& works);

}  // namespace ez::jobs
