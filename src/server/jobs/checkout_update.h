// Brings a change into a person's files, index and branch: all of it or nothing (ADR 274). What they have
// not committed stays, also in the same file. The commits are made by their own git.
#pragma once

#include "git/workspace/git.h"
#include "jobs/update_journal.h"

namespace ez::jobs {

struct PlannedCommit {
  std::string tree;
  std::string message;
  std::string merges = "";    // its second parent
  std::string existing = "";  // the branch moves to this commit, and none is made

  static void fields(auto& io, auto& it) {
    io("tree", it.tree);
    io("message", it.message);
    io("merges", it.merges);
    io("existing", it.existing);
  }
};

// Commits or trees.
struct TreeChange {
  std::string from, to;
};

struct CheckoutUpdate {
  Checkout at;
  std::string from, to;                // commits or trees; with commits, `from` is that of `at`
  std::vector<PlannedCommit> commits;  // the last has the tree `to`; none: only files change
  bool signoff = false;
  bool runs_hooks = false;  // as the person, in their checkout
  // Started with `apply --abort` if this process dies halfway. Empty: the next update takes it back.
  std::string program = "";
  std::optional<TreeChange> files = std::nullopt;  // where they change otherwise than the branch
  std::vector<RecordChange> records = {};          // one for each commit, or one without commits
  std::vector<TreeChange> drafts = {};  // in the files already; they are recorded as written by this update
};

// GIT_FAILED, also when uncommitted changes conflict with it or a hook refuses. REPOSITORY_INVALID: files are
// in its way. REPOSITORY_BUSY, IO_FAILED, DISK_FULL.
[[nodiscard]] Result<UpdatedCheckout> update_checkout(const agents::Git& git, const CheckoutUpdate& update);
// Only whether their files conflict with it.
[[nodiscard]] Status check_update(const agents::Git& git, const CheckoutUpdate& update);

// Takes back an update that was cut short, or completes it if its commits exist. Gives what it did, for
// people; empty: there was none.
[[nodiscard]] Result<std::string> recover_checkout(const agents::Git& git);

}  // namespace ez::jobs
