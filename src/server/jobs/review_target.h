// Which change of a repository on this machine a person means. Their files, index and references are only
// read.
#pragma once

#include "jobs/job.h"

namespace ez::jobs {

struct ReviewTarget {
  Review review;          // with the commit messages as `asked`
  Repository repository;  // of the base, for make_job()
  std::string text;       // "feature against origin/main (3 commits)"
  bool is_empty = false;  // no file differs, so there is nothing to review
};

// `name`: a branch, a commit, A..B or A...B. Empty: from the fork point of the branch to the working
// tree, or else the last commit. `outputs`: absolute paths that the caller writes, which are no part of the
// change. INVALID_ARGUMENT, REPOSITORY_INVALID and GIT_FAILED, with the way out.
[[nodiscard]] Result<ReviewTarget> find_review_target(const std::string& folder, const std::string& name,
                                                      const std::vector<std::string>& outputs = {});

// Only what is not committed: staged, unstaged and untracked. It may be empty.
[[nodiscard]] Result<ReviewTarget> find_uncommitted_target(const std::string& folder,
                                                           const std::vector<std::string>& outputs = {});

// Of two commits that the repository has, which may be bare.
[[nodiscard]] Result<ReviewTarget> target_of_review(const std::string& folder, Review review);

}  // namespace ez::jobs
