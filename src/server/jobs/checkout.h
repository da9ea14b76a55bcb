// Where a person's working tree stands. Errors: GIT_FAILED.
#pragma once

#include "git/workspace/git.h"

namespace ez::jobs {

struct Checkout {
  std::string commit;  // empty: there is none yet
  std::string ref;     // the full name of its branch, or HEAD

  [[nodiscard]] bool is_detached() const { return ref == "HEAD"; }
  bool operator==(const Checkout&) const = default;

  static void fields(auto& io, auto& it) {
    io("commit", it.commit);
    io("ref", it.ref);
  }
};

// `git` was opened by that working tree.
[[nodiscard]] Result<Checkout> checkout_of(const agents::Git& git);

// "rebase", "merge", "cherry-pick" or "revert", if one has stopped there; otherwise empty.
[[nodiscard]] std::string_view stopped_operation(const agents::Git& git);
// Those that git lists as unmerged.
[[nodiscard]] Result<std::vector<std::string>> conflicting_files(const agents::Git& git);
// REPOSITORY_INVALID with the way out, when either keeps a commit from being made.
[[nodiscard]] Status refuse_stopped_operation(const agents::Git& git);

// Moves a run's branch, unless it has left `from` or somebody has it checked out. An empty `from` creates it.
[[nodiscard]] Status move_free_branch(const agents::Git& git, const std::string& branch,
                                      const std::string& from, const std::string& to);

}  // namespace ez::jobs
