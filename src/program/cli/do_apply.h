// Where the work of `ez do` goes. With --apply the person's branch gets it, by their own git with their
// settings and hooks, and only ever as a tree that has passed the check.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/result.h"

namespace ez::cli {

struct Applying {
  std::string repository;
  bool squash = false;   // one commit, with the messages of the run's work
  bool signoff = false;  // with Signed-off-by
  std::string commit;    // the person's, when the run began
  std::string ref;       // of their branch then; "HEAD" when they were on none
};

// Before anything is spent: notes the position, and looks whether the commit could be made.
// REPOSITORY_INVALID with the way out.
[[nodiscard]] Status prepare_applying(Applying& applying);

// When the person has committed meanwhile, `check` gets a merge commit of both that is on no branch yet.
// Errors: those of `check`; REPOSITORY_INVALID for another branch, rewritten commits, a conflict or
// changed hooks; GIT_FAILED with git's words. The hint says where the work is.
using CommitCheck = std::function<Status(const std::string& commit)>;
[[nodiscard]] Status apply_branch(const Applying& applying, const std::string& branch,
                                  const CommitCheck& check);

// What the person's own git prints, with their settings and credentials. GIT_FAILED.
[[nodiscard]] Result<std::string> own_git_line(const std::string& repository,
                                               const std::vector<std::string>& arguments);

// Before anything is spent on --pr. `data`: of the server that will be started; empty when one runs, whose
// forges are not known here. FORGE_UNKNOWN with the way out.
[[nodiscard]] Status prepare_pull_request(const std::string& repository, const std::string& data);

}  // namespace ez::cli
