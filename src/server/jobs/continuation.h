// Where a follow-up of a job begins: on what the person has now, with the work that they have not taken.
//
// Threads: plain functions. They write objects, and move no branch. Errors: GIT_FAILED, IO_FAILED.
#pragma once

#include "jobs/work.h"

namespace ez::jobs {

struct Continuation {
  Work work;         // its `tip` is empty when nothing of the job was merged
  std::string onto;  // the commit on which the follow-up is based
  std::string from;  // what differs from this tree is brought along
  bool is_taken = false;
  std::vector<std::string> left_out = {};  // files of the work that the person has taken otherwise, or not
};

// `git` was opened by the person's working tree. `home`: the full name of the branch on which the job began.
// The follow-up stays there while they are on another, which has none of the work. Empty: it follows them.
[[nodiscard]] Result<Continuation> continue_job(const agents::Git& git, const Work& work,
                                                const std::string& home);

// Commits on top of `onto`, each of which may be empty.
struct BroughtWork {
  std::string commit;                  // for the workspace, with markers where files conflict
  std::vector<std::string> conflicts;  // those files
  std::string clean;                   // the same without what conflicts, for history
  std::string original;                // as it was, in one commit; only after a conflict
};

// `tip`: the work's, or a later commit. Where no markers can show a conflict, there is only `original`.
[[nodiscard]] Result<BroughtWork> bring_work(const agents::Git& git, const Continuation& continuation,
                                             const std::string& tip);

}  // namespace ez::jobs
