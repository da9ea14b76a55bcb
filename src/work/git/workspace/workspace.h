// Workspaces: each attempt works in a private git worktree on its own branch, and what it made is merged into
// the run's branch.
//
// Repository side. Everything that changes shared parts of a repository (worktree list, branches) happens
// under a lock file in its common directory (ez.lock), for this process and all others; the file copy, the
// agent's work and checks happen outside of it. Merges into one branch queue on a lock of that branch. The
// run branch is made by the first merge (git_run_branch.h), moved by compare-and-swap only and never checked
// out; stashes are never used.
//
// Work is not thrown away: what git cannot take is named and the rest is committed (workspace_commit.cc);
// what cannot be committed at all stays on the disk until it can (leave()).
//
// Disk side. Under the root: <id>.owner (held with a lock while its process lives; the kernel lets go when
// that is killed) and the folder <id>/ with the tree, home and temporary files. recover() finds what dead
// processes left, keeps their work as a commit on the attempt's branch, and removes the rest. The sum of all
// workspaces is held to a budget.
//
// Threads: a WorkspaceManager may be used by any number of threads; a Workspace by one at a time.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "base/result.h"
#include "environments/place.h"
#include "environments/store.h"
#include "git/workspace/git.h"
#include "git/workspace/git_run_branch.h"
#include "git/workspace/landing.h"
#include "sandbox/process.h"
#include "sandbox/sandbox.h"

namespace ez::agents {

class MergeResolver;  // merge_problem.h
struct MergeProblem;
class WorktreeLoan;  // worktree_supply.h
class WorktreeSupply;

enum class WorkspaceMode { kNone, kRead, kWrite };

struct WorkspaceStart {
  RunBranch branch;    // not looked up for a workspace that reads a given commit
  std::string commit;  // empty: there is none, or it has not been looked up
};

struct WorkspaceRequest {
  WorkspaceMode mode = WorkspaceMode::kNone;
  std::string run;  // "r12", for the record and the commit's trailers, as are the next two
  std::string task;
  std::uint64_t attempt = 0;
  std::string repository;  // absolute path; unused for kNone
  std::string base;        // where an absent run branch starts; empty: HEAD
  std::string run_branch;
  std::string branch;  // the attempt's, kWrite only. When run_branch is "x" and this is "x/y", git cannot
                       // hold both: "x.tasks/y" is used
  std::string commit;  // kRead only: look at this commit instead of the run branch
  std::string run_head = "";              // as RunOrigin::head
  std::int64_t run_created_ms = 0;        // as RunOrigin::created_ms
  std::optional<Git> git = std::nullopt;  // the repository, where it has been opened for this request already
  std::optional<WorkspaceStart> start = std::nullopt;  // likewise: what find_start() has just said
  const Cancellation* cancel = nullptr;                // ends the wait of create() for a worktree
  bool of_goal = false;
  [[nodiscard]] RunOrigin origin() const {
    return {run, run_branch, run_head, base, run_created_ms, of_goal};
  }
};

// What a workspace may stand on: an environment whose folder become_ground() has filled. The workspace begins
// with all that lies there, shares it with others and changes only what it sees itself
// (workspace_prepared.cc).
using WorkspaceGround = environments::HeldEnvironment;

// A submodule of the tree, at any depth.
struct WorkspaceModule {
  std::string path;
  std::string commit;
  std::optional<Git> git;  // none: the repository does not have it, and its folder is empty
  bool inner = false;      // it lies in another submodule
};

class Workspace {
 public:
  Workspace(Workspace&&) = default;
  Workspace& operator=(Workspace&&) = default;

  [[nodiscard]] const WorkspaceRequest& request() const { return request_; }
  [[nodiscard]] const std::string& root() const {
    return root_;
  }  // folder of everything below; callers may add to it
  // The working tree, for file calls of this process alone; an empty folder for kNone. Other programs find it
  // by git_call() and show_in().
  [[nodiscard]] const std::string& tree() const { return place_ ? seen_tree_ : tree_; }
  [[nodiscard]] std::string home() const { return place_ ? place_->seen(1) : root_ + "/home"; }
  [[nodiscard]] std::string tmp() const { return root_ + "/tmp"; }
  [[nodiscard]] const std::string& branch() const { return branch_; }  // as really used; empty unless kWrite
  [[nodiscard]] const std::string& start() const {
    return start_;
  }  // commit that the tree was made from; empty for kNone
  [[nodiscard]] const Git* git() const { return git_ ? &*git_ : nullptr; }
  // A call on the working tree and its index.
  [[nodiscard]] GitCall git_call(std::vector<std::string> arguments = {}) const;
  // Adds those patterns of .gitignore that match no tracked file. Before any command. GIT_FAILED, IO_FAILED.
  [[nodiscard]] Status keep_out(const std::vector<std::string_view>& patterns);
  // Mounts the tree in a sandbox at one more place.
  void show_tree_at(SandboxSpec& spec, const std::string& target) const {
    spec.mounts.push_back({tree_, target, true});
  }
  // The folders that hold what was written: all of it that counts for the limit of the disk.
  [[nodiscard]] std::vector<std::string> written() const;
  [[nodiscard]] environments::Cloning cloning() const {
    return cloning_;
  }  // how it has got its prepared files
  // The prepared environment that it stands on; null: none.
  [[nodiscard]] const WorkspaceGround* ground() const { return ground_ ? &*ground_ : nullptr; }
  [[nodiscard]] const SandboxImage& image() const { return image_; }  // of that environment
  [[nodiscard]] const std::vector<WorkspaceModule>& modules() const { return modules_; }
  // Large files (LFS) that lie in the place of their pointers, with what tells whether they were changed.
  [[nodiscard]] const std::map<std::string, std::string>& large() const { return large_; }
  // For the task's log: what the tree lacks.
  [[nodiscard]] const std::vector<std::string>& notes() const { return notes_; }

  // Adds the tree at /workspace, home at /home/ez, /tmp, and a read-only view of the repository at /git in
  // which `git log`, `git diff`, `git status` work: objects and refs, without its configuration, hooks and
  // other working trees.
  void show_in(SandboxSpec& spec) const;

 private:
  friend class WorkspaceManager;
  struct Ignored {
    std::string path;
    bool in_tree = false;  // otherwise it lies at aside()
  };
  Workspace() = default;
  [[nodiscard]] std::string aside(std::size_t number) const;
  WorkspaceRequest request_;
  std::string id_;
  std::string root_;
  std::string tree_;
  std::string branch_;
  std::string start_;
  std::string begin_;    // start_ before anything was committed
  std::string git_dir_;  // of the worktree: <common>/worktrees/<id>
  std::vector<WorkspaceModule> modules_;
  std::map<std::string, std::string> large_;
  std::vector<std::string> notes_;
  std::vector<Ignored> ignored_;             // what earlier checks of the run left in this worktree
  std::string ignored_since_;                // the commit that they were built of
  bool ignored_of_merge_ = false;            // which was a merged tree, and so is likely to land
  std::vector<std::string> ignored_before_;  // what bring_ignored() found in the tree
  bool ignored_used_ = false;                // a check has had them in its tree
  bool ignored_copied_ = false;              // it had a copy of them
  std::string keeps_ignored_of_;             // as keep_ignored() was told, like the next; empty: it was not
  bool keeps_of_merge_ = false;
  std::optional<Git> git_;
  std::optional<WorkspaceGround> ground_;
  std::optional<environments::Place> place_;  // closed before the ground is let go
  std::string seen_tree_;
  SandboxImage image_;
  environments::Cloning cloning_ = environments::Cloning::kCopy;
  std::string excludes_;
  UniqueFd owner_;
  std::shared_ptr<WorktreeLoan> loan_;  // not shared: the type is incomplete here
  std::chrono::steady_clock::time_point idle_since_;
  std::string idle_commit_;  // what a used worktree held when it was taken
  bool ready_ = false;       // the tree is complete: only then may what differs from the commit count as work
};

struct Commit {
  std::string id;  // empty: nothing had changed
  std::int64_t changed_files = 0;
  std::vector<std::string>
      notes;  // for the task's log, for example a nested repository that became ordinary files
  std::vector<std::string> left_out;  // "path: why"; the rest is committed
  // Files that were changed in submodules. They are in the commit as ordinary files, so that they are not
  // lost: it is not to be merged.
  std::vector<std::string> in_modules;
  std::string tree;
  // The working tree is plain (TreeSurvey), and all that git tracks in it is as committed.
  bool is_settled = false;
};

// For a workspace that broke its limit of the disk: what is new and larger than this is left out, and so is
// all beyond the sum.
inline constexpr std::uint64_t kMaxOverrunFile = 2ULL << 20;
inline constexpr std::uint64_t kMaxOverrunSum = 20ULL << 20;

// A conflict that was settled by rules, without a model.
struct Settlement {
  std::string tree;
  std::string how;                 // for people: "both sides add lines at the same place"
  std::vector<std::string> files;  // that conflicted
};

struct MergeRequest {
  std::string run;
  std::string task;
  std::uint64_t attempt = 0;
  std::string repository;
  std::string into;  // the run branch
  std::string commit;
  std::string branch;     // the attempt's branch, removed once it is merged; may be empty
  std::string message;    // first line of the merge commit; a default when empty
  std::string base = "";  // as the next two in a WorkspaceRequest
  std::string run_head = "";
  std::int64_t run_created_ms = 0;
  bool by_agent = false;  // where `message` ends with the task's id, the subject of `commit` takes its place
  // What the resolver's workspace stands on; empty: nothing.
  std::function<Result<std::optional<WorkspaceGround>>(const std::string& commit)> ground = {};
  // Moves the branch under the merge's lease, as land() does; empty: there is no server to ask.
  std::function<Result<bool>(const Git& git, const Landing& landing)> land = {};
  // Asked first about a conflict. Nullopt: it is none for rules.
  std::function<Result<std::optional<Settlement>>(const Git& git, const MergeProblem& problem)> settle = {};
  const Cancellation* cancel = nullptr;  // ends the wait for other merges
  bool of_goal = false;
  bool of_people = false;  // `commit` is no work of the run
  [[nodiscard]] RunOrigin origin() const { return {run, into, run_head, base, run_created_ms, of_goal}; }
};

// A merge commit, before the branch moves to it.
struct MergedTree {
  std::string before;  // its first parent
  std::string commit;
  std::string tree;
  bool is_new = true;  // false: the branch has the change already
  std::optional<Settlement> settled = std::nullopt;
  bool by_resolver = false;
  std::vector<std::string> paths = {};  // that it changes; of a chain only, and at most kMaxChainPaths
};
inline constexpr std::size_t kMaxChainPaths = 1'000;

// Changes merged one after the other, on top of the run's branch.
struct MergeChain {
  RunBranch branch;
  std::vector<MergedTree> links;  // one for each change; fewer: the next one conflicts
  std::string base;               // where it begins
  std::string head;               // where it ends: `base`, when no link is new
  std::string tree;               // of `head`
};

struct MergeResult {
  bool merged = false;  // false: it was part of the branch already, or there is a conflict
  std::string into;     // the branch, when another run had the name that was asked for; otherwise empty
  std::string base;     // the run branch before
  std::string head;     // and after
  std::int64_t changed_files = 0;
  // Not empty: nothing was changed. Files and conflict hunks, at most kMaxConflictBytes.
  std::string conflict;
  bool check_failed = false;  // in the end; without `conflict`: on a branch that had the work already
};

inline constexpr std::size_t kMaxConflictBytes = 16 * 1024;
inline constexpr std::chrono::seconds kLeftPause{60};

// The revocable lock on which those who move that branch queue; whoever held it takes its file away.
[[nodiscard]] std::string merge_turn_path(const Git& git, const std::string& branch);

class WorkspaceManager {
 public:
  struct Options {
    std::string root;  // created when absent
    std::uint64_t budget_bytes = 20ULL
                                 << 30;  // of all workspaces under the root, also those of other processes
    std::uint64_t reserve_bytes = 256ULL << 20;  // the disk itself must keep this much free
    // Worktrees kept after removal, restored and checked to be as new, for the next attempt on the same
    // repository: it then writes only the files that differ. Of all repositories together; 0 keeps none.
    std::size_t max_idle = 4;
    // So many more are kept for `spare_age`: the slots of a worker, whose next items need them at once.
    // Of large trees fewer are kept.
    std::size_t max_spare = 0;
    std::chrono::milliseconds spare_age{10'000};
    environments::Cloning cloning = environments::Cloning::kCopy;  // that works below the root
    std::chrono::milliseconds lock_wait{60'000};
    std::chrono::milliseconds merge_wait{
        3'600'000};  // for other merges into the same branch, with their checks
  };
  explicit WorkspaceManager(Options options) : options_(std::move(options)) {}
  ~WorkspaceManager();  // removes the idle worktrees; every Workspace has been removed or dropped before
  WorkspaceManager(const WorkspaceManager&) = delete;
  WorkspaceManager& operator=(const WorkspaceManager&) = delete;

  // Ready to work in. REPOSITORY_INVALID, GIT_FAILED, REPOSITORY_BUSY, WORKSPACE_BUDGET, INVALID_ARGUMENT,
  // IO_FAILED, DISK_FULL, BRANCH_CHECKED_OUT, TASK_CANCELLED. It may wait for a worktree (worktree_supply.h).
  [[nodiscard]] Result<Workspace> create(const WorkspaceRequest& request,
                                         std::optional<WorkspaceGround> ground = std::nullopt);
  // The commit with which that workspace would begin.
  [[nodiscard]] static Result<std::string> start_of(const Git& git, const WorkspaceRequest& request);
  [[nodiscard]] static Result<WorkspaceStart> find_start(const Git& git, const WorkspaceRequest& request);
  // Takes a workspace in which a setup has ended apart: its files become those of a prepared environment, in
  // that empty folder on the same file system. Notes for the task's log.
  [[nodiscard]] Result<std::vector<std::string>> become_ground(Workspace workspace,
                                                               const std::string& folder);

  // Commits everything that .gitignore lets through on the attempt's branch, whoever is the author of what is
  // in the tree; no process of the sandbox may be alive. kWrite only. `overrun`: the limit of the disk was
  // broken. GIT_FAILED, REPOSITORY_BUSY, IO_FAILED, DISK_FULL: nothing was committed, leave() keeps it.
  [[nodiscard]] Result<Commit> commit(Workspace& workspace, const std::string& message, bool overrun = false);
  // What commit() would make now, as a commit on no branch; the work can go on afterwards.
  [[nodiscard]] Result<Commit> snapshot(const Workspace& workspace) const;
  // Leaves a workspace whose work could not be committed where it is. The next recover() tries again, which
  // create() also calls for that after kLeftPause.
  void leave(Workspace workspace);

  // What .gitignore keeps out of commits goes from check to check within a run (workspace_ignored.cc). After
  // a check that passed on a tree that was exactly `commit`, keep_ignored(): remove() leaves it to the next
  // workspace of this run. Before a check, bring_ignored(): what was kept of a tree that has landed on the
  // request's run branch comes into the tree where nothing is in its place; its paths. `commit` is what the
  // tree holds; empty: it holds more, and gets a copy. After a check that failed with it, put_ignored_back():
  // the tree is as before the check.
  static void keep_ignored(Workspace& workspace, const std::string& commit, bool of_merge);
  std::vector<std::string> bring_ignored(Workspace& workspace, const std::string& commit) const;
  void put_ignored_back(Workspace& workspace) const;

  // Takes the folder away and the attempt's branch too, unless it holds work that is not in the run branch.
  // `just_made`: what commit() gave, if nothing has touched the tree or used that commit since. It saves
  // work.
  [[nodiscard]] Status remove(Workspace workspace, const Commit* just_made = nullptr);

  // Merges and, when `verify` is given, has it check the merged tree before the branch moves (again when the
  // branch moved meanwhile). Its error is returned and nothing has changed. Repeating a merge that happened
  // only checks again. BRANCH_CHECKED_OUT, GIT_FAILED, REPOSITORY_BUSY, REPOSITORY_INVALID,
  // WORKSPACE_BUDGET, and what verify says.
  // `resolver` (may be null) settles conflicts, and merged trees on which verify says VERIFY_FAILED, as long
  // as it may try; what it made is checked like any other merged tree. Afterwards both are a `conflict`.
  using Verify = std::function<Status(const Git& git, const MergedTree& merged)>;
  [[nodiscard]] Result<MergeResult> merge(const MergeRequest& request, const Verify& verify,
                                          MergeResolver* resolver = nullptr);
  // The same for several changes, with a merge commit each and one verdict for all (merge_chain.cc). `lease`
  // says where they go, and how; of each change only what names it counts. The branch moves when `lands` is
  // set, none conflicts, and `verify` agrees.
  using VerifyChain = std::function<Status(const Git& git, const MergeChain& chain)>;
  [[nodiscard]] Result<MergeChain> merge_all(const MergeRequest& lease,
                                             const std::vector<MergeRequest>& changes,
                                             const VerifyChain& verify, bool lands);

  // Removes what dead processes left under the root; at the start of a worker. How many workspaces that were.
  [[nodiscard]] Result<std::size_t> recover();

  // Records what a workspace uses, as the sandbox measured it.
  void note_usage(const Workspace& workspace, std::uint64_t bytes);
  // What all workspaces under the root use, by their records.
  [[nodiscard]] std::uint64_t used_bytes() const;
  [[nodiscard]] const Options& options() const { return options_; }

 private:
  [[nodiscard]] Result<UniqueFd> new_owner(std::string& id);
  [[nodiscard]] Status write_owner(const Workspace& workspace, std::uint64_t bytes) const;
  [[nodiscard]] Status check_budget(const std::string& repository);
  [[nodiscard]] Result<Workspace> describe(const WorkspaceRequest& request) const;
  [[nodiscard]] Result<Workspace> create_from(Workspace workspace, bool may_reuse);
  [[nodiscard]] Status add_worktree(Workspace& workspace, bool reused);
  [[nodiscard]] Status fill(const Workspace& workspace) const;
  [[nodiscard]] Status fill_used(const Workspace& workspace) const;
  [[nodiscard]] Status clone_ground(Workspace& workspace) const;
  [[nodiscard]] Status stand_on_ground(Workspace& workspace) const;
  [[nodiscard]] Result<std::string> tree_of_changes(const Workspace& workspace) const;
  [[nodiscard]] Status commit_tree(Workspace& workspace, const std::string& tree, const std::string& message,
                                   Commit& commit);
  // True: it has got a used worktree.
  [[nodiscard]] Result<bool> borrow_worktree(Workspace& workspace, bool may_reuse);
  [[nodiscard]] std::optional<Workspace> take_idle(const Workspace& workspace);
  [[nodiscard]] bool park(Workspace& workspace, const Commit* just_made);
  [[nodiscard]] Status restore(Workspace& workspace, bool is_settled) const;
  void expire_spare(const std::stop_token& stop);
  void drop_idle();
  [[nodiscard]] Status clear_untracked(const Workspace& workspace) const;
  [[nodiscard]] Status set_ignored_aside(Workspace& workspace) const;
  void forget_ignored(Workspace& workspace) const;
  [[nodiscard]] Status drop_branch(Workspace& workspace, const FileLock& lock) const;
  [[nodiscard]] Status claim_branch(const Git& git, Workspace& workspace, const FileLock& lock) const;
  [[nodiscard]] Status fill_large(Workspace& workspace) const;
  [[nodiscard]] Status fill_modules(Workspace& workspace) const;
  [[nodiscard]] Status empty_modules(Workspace& workspace) const;
  [[nodiscard]] Status mend_record(const Workspace& workspace) const;
  [[nodiscard]] Status store_commit(Workspace& workspace, const std::string& id);
  [[nodiscard]] Status discard(Workspace& workspace);
  [[nodiscard]] Status keep_unfinished(Workspace& workspace);
  [[nodiscard]] Result<std::optional<MergeResult>> try_merge(const Git& git, const MergeRequest& request,
                                                             const Verify& verify, MergeResolver* resolver);
  // The run's branch, and the commit that a merge goes onto. BRANCH_CHECKED_OUT is left to check_free().
  [[nodiscard]] static Result<MergeChain> begin_chain(const Git& git, const MergeRequest& request);
  [[nodiscard]] Status check_free(const Git& git, const RunBranch& branch) const;
  [[nodiscard]] Result<MergeChain> build_chain(const Git& git, const MergeRequest& lease,
                                               const std::vector<MergeRequest>& changes);
  // Calls `round` under the lock of the branch until it gives true: the branch did not move meanwhile.
  [[nodiscard]] Status in_merge_turn(const Git& git, const MergeRequest& request,
                                     const std::function<Result<bool>()>& round) const;
  // False: the branch had moved.
  [[nodiscard]] Result<bool> move_run_branch(const Git& git, const MergeRequest& request,
                                             const Landing& landing) const;
  [[nodiscard]] Status show_branch(const Git& git, const RunBranch& branch, const std::string& commit) const;
  // To read `commit`, on its environment.
  [[nodiscard]] Result<Workspace> create_for_merge(const MergeRequest& request, const std::string& commit);
  [[nodiscard]] Result<MergeProblem> merge_trees(const Git& git, const MergeRequest& request,
                                                 const std::string& base, bool for_resolver);
  [[nodiscard]] Status mark_conflicts(const Git& git, MergeProblem& problem, const Workspace& scratch) const;
  [[nodiscard]] Status lay_out_merge(const Workspace& place, const MergeProblem& problem) const;
  [[nodiscard]] Result<std::string> take_resolution(const Workspace& place,
                                                    const MergeProblem& problem) const;
  // The tree of a try that was taken; nullopt: there are no more tries.
  [[nodiscard]] Result<std::optional<std::string>> settle(const Git& git, const MergeRequest& request,
                                                          MergeProblem& problem, MergeResolver& resolver);

  void take_up_left();

  Options options_;
  std::mutex mutex_;
  std::optional<std::chrono::steady_clock::time_point>
      left_at_;                  // when leave() was called, or last looked after
  std::vector<Workspace> idle_;  // the oldest first
  std::map<std::string, std::shared_ptr<WorktreeSupply>> supplies_;  // by common directory; loans share them
  std::condition_variable_any parked_;
  std::jthread expiry_;  // begins with the first spare worktree
  std::map<std::string, std::uint64_t>
      typical_bytes_;  // of a fresh workspace, by repository; bounded by kMaxKnownRepositories
};

}  // namespace ez::agents
