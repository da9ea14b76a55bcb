// Worktrees between two attempts; see Options::max_idle in workspace.h.
//
// Creating ten thousand files costs more than everything else about a workspace. A worktree whose attempt has
// ended is therefore cleaned, checked, and given to the next attempt on the same repository, which resets it.
// What could carry something over is removed or makes it unfit: untracked and ignored files (those that a
// check leaves to the next one of its run wait beside the tree: workspace_ignored.cc), nested repositories,
// unusual modes, hard links, another .git. Git compares tracked files by size, inode and change time, which a
// command cannot set, so a changed file is always written anew.
#include <unistd.h>

#include <algorithm>

#include "git/workspace/detached_head.h"
#include "git/workspace/file_lock.h"
#include "git/workspace/workspace.h"
#include "git/workspace/workspace_parts.h"
#include "git/workspace/worktree_supply.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::uint64_t kMaxSpareBytes = 128ULL << 20;  // a worker that stops has to remove them
constexpr std::chrono::seconds kTrustedIdleTime{1};

// Before the tree goes, which may take long: a process that is killed then leaves nothing in the repository.
void drop_record(const Git& git, const std::string& git_dir, std::chrono::milliseconds wait) {
  const auto lock = git.lock_branches(wait);
  if (!lock.ok() || !is_our_git_dir(git_dir, git.common_dir())) return;
  [[maybe_unused]] const Status best_effort = remove_tree(git_dir);
}

}  // namespace

WorkspaceManager::~WorkspaceManager() {
  drop_idle();
  expiry_ = {};
}

void WorkspaceManager::expire_spare(const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  while (parked_.wait(lock, stop, [this] { return idle_.size() > options_.max_idle; }) &&
         !stop.stop_requested()) {
    // What a check has left is worth more than a bare tree.
    auto next = std::ranges::find_if(idle_, [](const Workspace& one) { return one.ignored_.empty(); });
    if (next == idle_.end()) next = idle_.begin();
    const auto due = next->idle_since_ + options_.spare_age;
    if (std::chrono::steady_clock::now() < due) {
      parked_.wait_until(lock, stop, due, [] { return false; });
      continue;
    }
    Workspace expired = std::move(*next);
    idle_.erase(next);
    lock.unlock();
    drop_record(*expired.git_, expired.git_dir_, options_.lock_wait);
    [[maybe_unused]] const Status best_effort = discard(expired);  // recover() finds what stays
    lock.lock();
  }
}

void WorkspaceManager::drop_idle() {
  std::vector<Workspace> idle;
  {
    std::lock_guard lock(mutex_);
    idle.swap(idle_);
  }
  for (const Workspace& workspace : idle)
    drop_record(*workspace.git_, workspace.git_dir_, options_.lock_wait);
  for (Workspace& workspace : idle) {
    [[maybe_unused]] const Status best_effort = discard(workspace);  // recover() finds what stays
  }
}

// An idle worktree of the new workspace's repository, if possible one that its own task has used, or another
// of its run: it may hold what their checks need.
std::optional<Workspace> WorkspaceManager::take_idle(const Workspace& workspace) {
  const WorkspaceRequest& wanted = workspace.request_;
  std::lock_guard lock(mutex_);
  int best = 0;
  auto found = idle_.end();
  for (auto idle = idle_.begin(); idle != idle_.end(); ++idle) {
    if (idle->git_->common_dir() != workspace.git_->common_dir()) continue;
    const bool run = idle->request_.run == wanted.run;
    const int rank = 1 + (run ? 1 : 0) + (run && !idle->ignored_.empty() ? 1 : 0) +
                     (run && !idle->ignored_.empty() && idle->ignored_of_merge_ ? 2 : 0) +
                     (run && idle->request_.task == wanted.task ? 1 : 0);
    if (rank < best) continue;
    best = rank;
    found = idle;
  }
  if (found == idle_.end()) return std::nullopt;
  std::optional<Workspace> taken = std::move(*found);
  idle_.erase(found);
  return taken;
}

Result<bool> WorkspaceManager::borrow_worktree(Workspace& workspace, bool may_reuse) {
  const Cancellation* cancel = std::exchange(workspace.request_.cancel, nullptr);
  if (!may_reuse || workspace.request_.mode == WorkspaceMode::kNone || options_.max_idle == 0) return false;
  std::shared_ptr<WorktreeSupply> supply;
  {
    std::lock_guard lock(mutex_);
    if (supplies_.size() >= kMaxKnownRepositories) supplies_.clear();
    std::shared_ptr<WorktreeSupply>& known = supplies_[workspace.git_->common_dir()];
    if (!known) known = std::make_shared<WorktreeSupply>();
    supply = known;
  }
  std::optional<Workspace> found;
  const auto take = [&] { return (found = take_idle(workspace)).has_value(); };
  const bool checks_work = !workspace.request_.commit.empty();
  EZ_ASSIGN(workspace.loan_, supply->borrow(take, checks_work, cancel));
  if (!found) return false;
  workspace.id_ = std::move(found->id_);
  workspace.root_ = std::move(found->root_);
  workspace.tree_ = std::move(found->tree_);
  workspace.git_dir_ = std::move(found->git_dir_);
  workspace.owner_ = std::move(found->owner_);
  workspace.ignored_ = std::move(found->ignored_);
  workspace.ignored_since_ = std::move(found->ignored_since_);
  workspace.ignored_of_merge_ = found->ignored_of_merge_;
  workspace.idle_since_ = found->idle_since_;
  workspace.idle_commit_ = std::move(found->start_);
  if (found->request_.run != workspace.request_.run) forget_ignored(workspace);
  return true;
}

// A worktree that has just come back is as its commit says, so git need not look at every file again. One
// that has lain for longer may have lost files to a program that cleans the disk.
Status WorkspaceManager::fill_used(const Workspace& workspace) const {
  const bool is_recent = std::chrono::steady_clock::now() - workspace.idle_since_ < kTrustedIdleTime;
  const GitCall move =
      workspace.git_call({"read-tree", "-m", "-u", workspace.idle_commit_, workspace.start_});
  if (is_recent && (workspace.idle_commit_ == workspace.start_ || workspace.git_->text(move).ok())) return {};
  return fill(workspace);
}

// Removes what git does not track, also what .gitignore keeps out.
Status WorkspaceManager::clear_untracked(const Workspace& workspace) const {
  const auto cleaned = workspace.git_->text(workspace.git_call({"clean", "-ffdxq"}));
  return cleaned.ok() ? Status() : Status(cleaned.error());
}

// As after a fresh checkout of start_, with HEAD detached; an error means unfit.
// `is_settled`: as Commit::is_settled.
Status WorkspaceManager::restore(Workspace& workspace, bool is_settled) const {
  const Git& git = *workspace.git_;
  EZ_ASSIGN(const std::string pointer, read_file(workspace.tree_ + "/.git", 8192));
  if (pointer != "gitdir: " + workspace.git_dir_ + "\n") return Error(Code::GitFailed, "another .git");
  bool is_plain = is_settled;
  if (!is_settled) {
    EZ_ASSIGN(const TreeSurvey survey, survey_tree(workspace.tree_));
    for (const std::string& path : survey.nested_git) EZ_TRY(remove_tree(workspace.tree_ + "/" + path));
    is_plain = survey.is_plain;
  }
  ::unlink((workspace.git_dir_ + "/index.lock").c_str());
  EZ_TRY(empty_modules(workspace));
  if (!is_settled) EZ_TRY(fill(workspace));  // `git clean` passes over a folder in the place of a file
  EZ_TRY(set_ignored_aside(workspace));
  EZ_TRY(clear_untracked(workspace));
  if (!is_plain) {
    EZ_ASSIGN(const TreeSurvey survey, survey_tree(workspace.tree_));
    if (!survey.is_plain) return Error(Code::GitFailed, "an unusual tree");
  }
  EZ_TRY(detach_head(git, workspace.git_dir_, workspace.start_));
  for (const char* name : {"/home", "/tmp", "/ez", "/before", "/before.index", "/links"})
    EZ_TRY(remove_tree(workspace.root_ + name));
  return {};
}

bool WorkspaceManager::park(Workspace& workspace, const Commit* just_made) {
  if (workspace.request_.mode == WorkspaceMode::kNone || !workspace.ready_ || workspace.ground_) return false;
  if (!workspace.large_.empty()) return false;  // git is told not to look at these files
  if (workspace.loan_) workspace.loan_->end_work();
  // When all places are taken, one with build outputs replaces the oldest that has none for its run.
  const auto is_worth_less = [&](const Workspace& idle) {
    return (!workspace.ignored_.empty() || !workspace.keeps_ignored_of_.empty()) &&
           (idle.ignored_.empty() || idle.request_.run != workspace.request_.run);
  };
  std::size_t most = options_.max_idle;
  {
    std::lock_guard lock(mutex_);
    const auto size = typical_bytes_.find(workspace.request_.repository);
    if (size != typical_bytes_.end())
      most += std::min<std::uint64_t>(options_.max_spare, kMaxSpareBytes / (size->second + 1));
    if (idle_.size() >= most && std::ranges::none_of(idle_, is_worth_less)) return false;
  }
  if (!restore(workspace, just_made != nullptr && just_made->is_settled).ok()) return false;
  workspace.keeps_ignored_of_.clear();
  const bool holds_new_work = just_made != nullptr && !just_made->id.empty();
  if (!workspace.branch_.empty() && !holds_new_work) {
    auto lock = workspace.git_->lock_branches(options_.lock_wait);
    if (!lock.ok() || !drop_branch(workspace, *lock).ok()) return false;
  }
  workspace.request_.mode = WorkspaceMode::kRead;  // for a recover() after our death: nothing in it is work
  workspace.branch_.clear();
  workspace.ready_ = false;
  const std::uint64_t aside =
      workspace.ignored_.empty() ? 0 : tree_size(workspace.root_ + "/ignored", kMaxMeasuredEntries).bytes;
  std::optional<Workspace> replaced;
  {
    const std::shared_ptr<WorktreeLoan> loan = std::move(workspace.loan_);  // ends after the lock
    std::lock_guard lock(mutex_);
    const bool full = idle_.size() >= most;
    const auto oldest = std::ranges::find_if(idle_, is_worth_less);
    const auto known = typical_bytes_.find(workspace.request_.repository);
    if ((full && oldest == idle_.end()) ||
        !write_owner(workspace, aside + (known == typical_bytes_.end() ? 0 : known->second)).ok()) {
      return false;
    }
    if (full) {
      replaced = std::move(*oldest);
      idle_.erase(oldest);
    }
    workspace.idle_since_ = std::chrono::steady_clock::now();
    idle_.push_back(std::move(workspace));
    if (loan) loan->mark_returned();
    if (idle_.size() > options_.max_idle && !expiry_.joinable())
      expiry_ = std::jthread([this](const std::stop_token& stop) { expire_spare(stop); });
    parked_.notify_one();
  }
  if (replaced) {
    [[maybe_unused]] const Status best_effort = discard(*replaced);
  }
  return true;
}

}  // namespace ez::agents
