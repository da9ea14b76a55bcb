// Merging two commits in the object store: `git merge-tree --write-tree` (git 2.38) needs no working tree, so
// a crash at any point leaves at most objects that nothing refers to.
//
// Threads: one at a time. Errors: GIT_FAILED.
#pragma once

#include "git/workspace/merge_problem.h"

namespace ez::agents {

class TreeMerger {
 public:
  // `git` outlives it. It keeps an index in the folder `home`; the folder `tree` is empty.
  TreeMerger(const Git& git, std::string home, std::string tree)
      : git_(git), home_(std::move(home)), tree_(std::move(tree)) {}

  // The merged tree; with `text` where it conflicts. It follows the .gitattributes of the first `ours`.
  [[nodiscard]] Result<MergeProblem> merge(const std::string& ours, const std::string& theirs);
  // Adds the conflicting hunks to the text, for people.
  [[nodiscard]] Status add_hunks(MergeProblem& problem);
  // The next merge reads the attributes anew.
  [[nodiscard]] Status forget_attributes();

 private:
  const Git& git_;
  const std::string home_, tree_;
  std::optional<GitCall> view_;
};

// The merge commit of that change with that tree, or what stands for it (squash.h).
[[nodiscard]] Result<std::string> commit_merge(const Git& git, const MergeRequest& change,
                                               const std::string& before, const std::string& tree);

}  // namespace ez::agents
