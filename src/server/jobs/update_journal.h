// What an update of a checkout leaves in its git directory while it is under way, so that another process
// can take it back. The caller holds lock_updates().
#pragma once

#include "git/workspace/git.h"
#include "jobs/checkout.h"
#include "jobs/file_swap.h"
#include "jobs/record_change.h"

namespace ez::jobs {

struct UpdateJournal {
  Checkout at;
  std::int64_t commits = 0;  // that are planned
  std::string files_tree;    // has the new files
  FileSwap swap;
  std::string planned_tree = "";  // of the last commit, before hooks
  std::vector<RecordChange> records = {};
};

[[nodiscard]] Result<agents::FileLock> lock_updates(const agents::Git& git);

// An empty one. It also holds the person's next index, as `index`.
[[nodiscard]] std::string journal_folder(const agents::Git& git);
// The index from which a commit is made. It lacks what the person has staged.
[[nodiscard]] std::string commit_index(const agents::Git& git);
[[nodiscard]] std::string stage_folder(const agents::Git& git);
// git's own lock, so that nobody stages or commits meanwhile. REPOSITORY_BUSY.
[[nodiscard]] Status lock_index(const agents::Git& git);
// Before the first file changes.
[[nodiscard]] Status write_journal(const agents::Git& git, const UpdateJournal& journal);

struct UpdatedCheckout {
  std::vector<std::string> commits;
  std::vector<std::string> changed_by_hooks = {};  // files that were committed otherwise than planned
  Status recorded = {};
};
// Changes the records, installs the next index if it is locked, and removes all the rest.
[[nodiscard]] Result<UpdatedCheckout> complete_update(const agents::Git& git, const UpdateJournal& journal,
                                                      std::vector<std::string> commits);

struct Recovery {
  bool was_under_way = false;
  std::optional<UpdatedCheckout> completed;  // it was past the point of no return
  std::string kept;  // a sentence about edited files that were moved aside; may be empty
};
// As recover_checkout().
[[nodiscard]] Result<Recovery> recover_update(const agents::Git& git);

// While it exists, a shell waits for the death of this process, and then runs `program apply --abort`.
class AbortOnDeath {
 public:
  AbortOnDeath(const std::string& program, const std::string& top);
  ~AbortOnDeath();
  AbortOnDeath(const AbortOnDeath&) = delete;
  AbortOnDeath& operator=(const AbortOnDeath&) = delete;

 private:
  UniqueFd pipe_;
  pid_t shell_ = 0;
};

}  // namespace ez::jobs
