// `ez do --apply`: the person's branch gets the run's work, by their own git with their settings and hooks.
// Only ever as a fast-forward, so the result is the very tree that was checked.
#pragma once

#include <string>

#include "base/result.h"

namespace ez::cli {

struct Applying {
  std::string repository;
  bool squash = false;   // one commit, with the messages of the run's work
  bool signoff = false;  // with Signed-off-by
  std::string position;  // the person's commit and branch when the run began
};

// Before anything is spent: notes the position, and looks whether the commit could be made.
// REPOSITORY_INVALID with the way out.
[[nodiscard]] Status prepare_applying(Applying& applying);

// REPOSITORY_INVALID when the position has changed; GIT_FAILED with git's words. The hint says where the work
// is.
[[nodiscard]] Status apply_branch(const Applying& applying, const std::string& branch);

}  // namespace ez::cli
