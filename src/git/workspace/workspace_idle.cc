// Worktrees between two attempts; see Options::max_idle in workspace.h.
//
// Creating ten thousand files costs more than everything else about a workspace. A worktree whose attempt has
// ended is therefore put back to its commit, checked, and given to the next attempt on the same repository.
// What could carry something over is removed or makes it unfit: untracked and ignored files (those that a
// check leaves to the next one of its run wait beside the tree: workspace_ignored.cc), nested repositories,
// unusual modes, hard links, another .git. Git compares tracked files by size, inode and change time, which a
// command cannot set, so a changed file is always written anew.
#include <unistd.h>

#include <algorithm>

#include "git/workspace/file_lock.h"
#include "git/workspace/workspace.h"
#include "git/workspace/workspace_parts.h"
#include "sandbox/files.h"

namespace ez::agents {

WorkspaceManager::~WorkspaceManager() { drop_idle(); }

void WorkspaceManager::drop_idle() {
  std::vector<Workspace> idle;
  {
    std::lock_guard lock(mutex_);
    idle.swap(idle_);
  }
  for (Workspace& workspace : idle) {
    [[maybe_unused]] const Status best_effort = discard(workspace);  // recover() finds what stays
  }
}

// Gives the new workspace an idle worktree of its repository, if possible one that its own task has used, or
// another of its run: it may hold what their checks need.
bool WorkspaceManager::take_idle(Workspace& workspace) {
  const WorkspaceRequest& wanted = workspace.request_;
  bool same_run = false;
  {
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
      same_run = run;
    }
    if (found == idle_.end()) return false;
    workspace.id_ = std::move(found->id_);
    workspace.root_ = std::move(found->root_);
    workspace.tree_ = std::move(found->tree_);
    workspace.git_dir_ = std::move(found->git_dir_);
    workspace.owner_ = std::move(found->owner_);
    workspace.ignored_ = std::move(found->ignored_);
    workspace.ignored_since_ = std::move(found->ignored_since_);
    workspace.ignored_of_merge_ = found->ignored_of_merge_;
    idle_.erase(found);
  }
  if (!same_run) forget_ignored(workspace);
  return true;
}

// Removes what git does not track, also what .gitignore keeps out.
Status WorkspaceManager::clear_untracked(const Workspace& workspace) const {
  const auto cleaned = workspace.git_->text(workspace.git_call({"clean", "-ffdxq"}));
  return cleaned.ok() ? Status() : Status(cleaned.error());
}

// As after a fresh checkout of start_, with HEAD detached; an error means unfit.
Status WorkspaceManager::restore(Workspace& workspace) const {
  const Git& git = *workspace.git_;
  EZ_ASSIGN(const std::string pointer, read_file(workspace.tree_ + "/.git", 8192));
  if (pointer != "gitdir: " + workspace.git_dir_ + "\n") return Error(Code::GitFailed, "another .git");
  EZ_ASSIGN(const std::vector<std::string> planted, nested_git(workspace.tree_));
  for (const std::string& path : planted) EZ_TRY(remove_tree(workspace.tree_ + "/" + path));
  ::unlink((workspace.git_dir_ + "/index.lock").c_str());
  EZ_TRY(empty_modules(workspace));
  EZ_TRY(fill(workspace));
  EZ_TRY(set_ignored_aside(workspace));
  EZ_TRY(clear_untracked(workspace));
  if (!is_plain_tree(workspace.tree_)) return Error(Code::GitFailed, "an unusual tree");
  GitCall detach;
  detach.git_dir = workspace.git_dir_;
  detach.arguments = {"update-ref", "--no-deref", "HEAD", workspace.start_};
  EZ_ASSIGN([[maybe_unused]] const std::string said, git.text(detach));
  for (const char* name : {"/home", "/tmp", "/ez", "/before", "/before.index", "/links"})
    EZ_TRY(remove_tree(workspace.root_ + name));
  return {};
}

bool WorkspaceManager::park(Workspace& workspace) {
  if (workspace.request_.mode == WorkspaceMode::kNone || !workspace.ready_ || workspace.ground_) return false;
  if (!workspace.large_.empty()) return false;  // git is told not to look at these files
  // When all places are taken, one with build outputs replaces the oldest that has none for its run.
  const auto is_worth_less = [&](const Workspace& idle) {
    return (!workspace.ignored_.empty() || !workspace.keeps_ignored_of_.empty()) &&
           (idle.ignored_.empty() || idle.request_.run != workspace.request_.run);
  };
  {
    std::lock_guard lock(mutex_);
    if (idle_.size() >= options_.max_idle && std::ranges::none_of(idle_, is_worth_less)) return false;
  }
  if (!restore(workspace).ok()) return false;
  workspace.keeps_ignored_of_.clear();
  {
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
    std::lock_guard lock(mutex_);
    const bool full = idle_.size() >= options_.max_idle;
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
    idle_.push_back(std::move(workspace));
  }
  if (replaced) {
    [[maybe_unused]] const Status best_effort = discard(*replaced);
  }
  return true;
}

}  // namespace ez::agents
