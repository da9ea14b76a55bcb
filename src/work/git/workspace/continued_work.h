// Where work goes on after people may have merged it, added to it, or moved the branch that it began on.
//
// Threads: plain functions. They move no branch.
#pragma once

#include "git/workspace/git.h"

namespace ez::agents {

struct ContinuedWork {
  std::string base;  // the commit on which it is based
  std::string tip;   // its last commit; empty: `base` has it all
};

// The same work, based on the newest commit of the branch that was checked out at `since_ms`, or on HEAD if
// that has the work. It stays where it is if that branch was rewritten. After a conflict, `tip` lacks the new
// base.
[[nodiscard]] Result<ContinuedWork> on_newest_base(const Git& git, const ContinuedWork& work,
                                                   std::int64_t since_ms);

// A commit with both, which is one of them where possible. Empty: they conflict.
[[nodiscard]] Result<std::string> commit_with_both(const Git& git, const std::string& ours,
                                                   const std::string& theirs);

}  // namespace ez::agents
