// The server's side of a worker on another machine: a run's repository as one lease may use it.
//
// Any lease reads. That of an attempt writes the branches of its task; that of a merge moves the run's branch
// forward. Nothing else can be written, and no hook runs. In a cluster, commits are replicated before the
// log names them, and refs before a worker hears of them.
// Threads: immutable; calls block. Errors: GIT_FAILED, REPOSITORY_BUSY, IO_FAILED, DISK_FULL.
#pragma once

#include <functional>

#include "git/mirror/mirrors.h"
#include "git/remote/git_wire.h"
#include "git/workspace/git_run_branch.h"
#include "git/workspace/landing.h"
#include "protocol/repository_calls.h"

namespace ez::agents {

// RepositoryState::place for this process; empty when there is nothing at the path that it may write.
[[nodiscard]] std::string place_of_path(const std::string& path);

// As the lease's work item has it.
struct LeasedWork {
  RunOrigin origin;
  std::string branch;  // the attempt's
  bool writes = false;
  std::string merge_commit;  // empty: it is no merge
  struct TaskBranch {
    std::string run;
    std::string name;
  };
  std::vector<TaskBranch> merge_branches;   // of the changes that it may land
  std::vector<std::string> queued_commits;  // all that a candidate merges, or a follow-up continues
  std::string task;
  std::vector<std::string> earlier_runs = {};  // whose attempts at that task it may continue
};

// As RecordLanding, with the branch.
using RecordMerge = std::function<Status(const std::string& branch, const std::string& head)>;

class ServedRepository {
 public:
  // Mirrors and cancellation outlive it.
  ServedRepository(Git git, LeasedWork work, const Mirrors& mirrors, const Cancellation& stopping)
      : git_(std::move(git)), work_(std::move(work)), mirrors_(mirrors), stopping_(stopping) {}

  [[nodiscard]] const Git& git() const { return git_; }
  // Without path and place. `with_tags`: also the tags and remote branches that the run's start contains.
  [[nodiscard]] Result<protocol::RepositoryState> state(bool with_tags) const;
  // Writes git's answer to a request of version 2. `of_modules`: it may want commits of submodules.
  [[nodiscard]] Status upload_pack(std::string request, bool of_modules, int answer_fd) const;
  // Git's report. `still_leased`, or `record` for a merge, is called when nobody else can move a branch any
  // more. REQUEST_INVALID, PERMISSION_DENIED, BRANCH_CHECKED_OUT.
  [[nodiscard]] Result<std::string> receive_pack(int request_fd, const std::function<Status()>& still_leased,
                                                 const RecordMerge& record) const;
  // Takes the objects of a pack, and moves no branch. PERMISSION_DENIED.
  [[nodiscard]] Status receive_objects(int pack_fd) const;
  // As land() of landing.h, for merge commits that the repository has. REQUEST_INVALID, PERMISSION_DENIED.
  [[nodiscard]] Result<bool> land_merge(const std::string& branch, const std::string& before,
                                        const std::string& head, const RecordMerge& record) const;
  // Its own or a submodule's. BLOB_NOT_FOUND.
  [[nodiscard]] Result<UniqueFd> open_large(const std::string& sha256) const;

 private:
  [[nodiscard]] Status add_refs(std::vector<std::string> arguments, protocol::RepositoryState& state) const;
  [[nodiscard]] Status check_updates(const std::vector<RefUpdate>& updates, const FileLock& lock) const;
  [[nodiscard]] Result<bool> is_new_head(const RefUpdate& update) const;
  [[nodiscard]] std::vector<std::string> own_task_branches(const std::string& run_branch) const;
  [[nodiscard]] Status replicate_merge(int request_fd, std::size_t pack_at, const std::string& head) const;
  [[nodiscard]] Result<std::string> land_pushed(int request_fd, std::size_t pack_at, const RefUpdate& update,
                                                const RecordMerge& record) const;
  [[nodiscard]] Status check_chain(const std::string& before, const std::string& head) const;

  const Git git_;
  const LeasedWork work_;
  const Mirrors& mirrors_;
  const Cancellation& stopping_;
};

}  // namespace ez::agents
