// What is looked at in a repository before a run on it exists: whatever would fail at each of its tasks is
// refused once, with the way out.
//
// Threads: plain functions; each starts a few short gits.
#pragma once

#include <string>

#include "base/result.h"
#include "git/workspace/git.h"

namespace ez::agents {

struct StartQuestion {
  std::string repository;  // absolute; a folder inside of a repository means that one
  std::string base;        // a commit, branch or tag; empty: HEAD of the working tree that was named
  std::string branch;      // that the workflow names for the run's work; empty: one of ez
  bool writes = true;      // a task of the run changes files
};

// The commit that the run begins with. REPOSITORY_INVALID (no repository, no commit, another owner, no
// rights, an unknown form, objects that are missing in a partial clone), BRANCH_CHECKED_OUT, INVALID_ARGUMENT
// (a branch that cannot be made, for example because another one is in the way), GIT_FAILED.
[[nodiscard]] Result<std::string> check_start_point(const StartQuestion& question);

// `base`, or for HEAD the branch that is checked out; empty: none is. GIT_FAILED.
[[nodiscard]] Result<std::string> base_name(const Git& git, const std::string& base);

// That there is no commit `base` to begin with; empty: HEAD.
[[nodiscard]] Error no_such_start(const Git& git, const std::string& base);

}  // namespace ez::agents
