// `ez do --apply`: a run's branch is merged into the person's own, by their git with their settings and
// hooks.
#pragma once

#include <string>

#include "base/result.h"

namespace ez::cli {

struct ApplyChoice {
  bool squash = false;   // one commit, with the messages of the run's work
  bool signoff = false;  // with Signed-off-by
};

// Before anything is spent: whether the commit could be made. REPOSITORY_INVALID with the way out.
[[nodiscard]] Status check_can_apply(const std::string& repository, const ApplyChoice& choice);

// GIT_FAILED with git's words; a merge that conflicts is undone.
[[nodiscard]] Status apply_branch(const std::string& repository, const std::string& branch,
                                  const ApplyChoice& choice);

}  // namespace ez::cli
