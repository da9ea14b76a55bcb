// Brings the work of a run into the person's branch: by their own git with their settings and hooks, and only
// ever as a tree that has passed the check.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/value.h"
#include "jobs/applied.h"

namespace ez::jobs {

struct Applying {
  std::string repository;
  bool squash = false;      // one commit, with the messages of the run's work
  bool signoff = false;     // with Signed-off-by
  std::string commit = "";  // on which the work is based, and which their branch must have
  std::string ref = "";     // of their branch when the run began, or "HEAD"; empty: whichever they are on now
  bool allows_unchecked = false;  // they named the check, or decide with the verdict before them
};

// Before anything is spent: notes the position, and looks whether the commit could be made.
// REPOSITORY_INVALID with the way out.
[[nodiscard]] Status prepare_applying(Applying& applying);

// `run`: its view, with tasks. Work that is applied already is no error.
// When the person has committed meanwhile, `check` gets a merge commit of both that is on no branch yet.
// Errors: those of `check`; REPOSITORY_INVALID for another branch, rewritten commits, a conflict or
// changed hooks; GIT_FAILED with git's words. WRONG_STATE unless the run has succeeded;
// VERIFY_FAILED when nothing has checked it. The hint says where the work is.
using CommitCheck = std::function<Status(const std::string& commit)>;
[[nodiscard]] Status apply_run(Applying applying, const Value& run, const CommitCheck& check);

// What the person's own git prints, with their settings and credentials. GIT_FAILED.
[[nodiscard]] Result<std::string> own_git_line(const std::string& repository,
                                               const std::vector<std::string>& arguments);

}  // namespace ez::jobs
