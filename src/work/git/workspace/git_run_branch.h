// Where a run's work goes in a repository, and where it begins.
//
// The branch of a run is made by its first merge: a run that merges nothing leaves none. Runs are numbered by
// their data directory, so `ez/r1` may be another run's; it is taken only when its last merge carries this
// run's time of creation (the trailer Ez-Run-Created), or when the server knows that it merged there.
// Otherwise a free name is chosen, the same by all who look. A name that the workflow gave is used as it is:
// the run goes on from what stands there.
//
// Threads: plain functions over an immutable Git. Nothing in the repository is changed.
#pragma once

#include <cstdint>
#include <string>

#include "base/result.h"
#include "git/workspace/git.h"

namespace ez::agents {

struct RunOrigin {
  std::string run;              // "r12"
  std::string branch;           // as the server knows it
  std::string head;             // of the branch after the last merge, as the server knows it; empty: none yet
  std::string base;             // where it begins; empty: HEAD of the working tree that was named
  std::int64_t created_ms = 0;  // of the run; 0: not known, then `branch` is this run's
  bool of_goal = false;         // goal_branch.h applies
};

struct RunBranch {
  std::string name;
  std::string head;      // empty: there is no such branch yet
  bool moved = false;    // name is not origin.branch
  bool barred = false;   // a branch `ez` is in the way of all ez/…
  bool taken = false;    // there is a branch ez/<run>, so none can be below it
  bool differs = false;  // `head` is a goal's, and the branch is at another commit
};

// GIT_FAILED.
[[nodiscard]] Result<RunBranch> find_run_branch(const Git& git, const RunOrigin& origin);

// The commit that work on the run begins with now. REPOSITORY_INVALID when there is none.
[[nodiscard]] Result<std::string> run_start(const Git& git, const RunOrigin& origin, const RunBranch& branch);

// The name that git can hold beside the run's branch, for an attempt's branch that the server calls `wanted`.
[[nodiscard]] std::string attempt_branch_name(const RunOrigin& origin, const RunBranch& run,
                                              const std::string& wanted);

// The run of which a branch is; empty: it is no branch of ez.
[[nodiscard]] std::string run_of_branch(const std::string& branch);

// Tells runs of one number apart, in the names of branches.
[[nodiscard]] std::string run_mark(const RunOrigin& origin);
// A line for the messages of the run's merges; empty when the time is not known.
[[nodiscard]] std::string created_trailer(const RunOrigin& origin);

}  // namespace ez::agents
