// What .gitignore keeps out goes along with the work; see workspace.h: keep_ignored().
//
// Installed packages and build outputs are no part of a commit, and cost minutes to make. They stay with the
// worktree in which a check that passed has left them, beside its tree, and come back into it for the next
// check of the same run. They never change their worktree: a file that differs from what they were built of
// is written anew there, so its time is later than theirs, as in a developer's own clone. Work itself begins
// without them.
//
// They come back only when the tree that they were built of has landed. That is looked up in the run's branch
// when they are needed, so it does not matter which worker has landed it. Until then they serve only the
// merges that contain that tree, and as a copy the check in a task's own workspace, which a merge repeats.
#include <fcntl.h>
#include <linux/fs.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>

#include "environments/copy.h"
#include "git/workspace/git_diff.h"
#include "git/workspace/workspace.h"
#include "git/workspace/workspace_parts.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxIgnored = 4'000;
constexpr std::size_t kMaxListBytes = 16 * 1024 * 1024;
constexpr int kMaxLandedTrees = 1'024;  // that are searched, from the head of the branch
constexpr const char* kIgnoredCopy = "/ignored-copy";
constexpr int kFolder = O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC;

// Folders that are kept out as a whole count as one.
Result<std::vector<std::string>> ignored_in(const Workspace& workspace) {
  GitCall call =
      workspace.git_call({"ls-files", "--others", "--ignored", "--exclude-standard", "--directory", "-z"});
  call.max_output_bytes = kMaxListBytes;
  EZ_ASSIGN(const std::string list, workspace.git()->text(call));
  std::vector<std::string> paths = split_zero(list);
  std::vector<std::string> out;
  for (std::size_t i = 0; i < paths.size(); ++i) {
    // Git also names the folder around what it names.
    if (i + 1 < paths.size() && paths[i].ends_with('/') && paths[i + 1].starts_with(paths[i])) continue;
    out.push_back(std::move(paths[i]));
    while (out.back().ends_with('/')) out.back().pop_back();
  }
  return out;
}

// The folder in which that path lies, made where it is missing, without following a link; invalid: there is
// something else.
UniqueFd folder_around(const std::string& tree, const std::string& path, bool make) {
  UniqueFd folder(::open(tree.c_str(), kFolder));
  for (std::size_t at = 0, slash = 0; folder.valid() && (slash = path.find('/', at)) != std::string::npos;
       at = slash + 1) {
    const std::string name = path.substr(at, slash - at);
    if (make) ::mkdirat(folder.get(), name.c_str(), 0755);
    folder = UniqueFd(::openat(folder.get(), name.c_str(), kFolder));
  }
  return folder;
}

std::string leaf_of(const std::string& path) { return path.substr(path.rfind('/') + 1); }

bool has_tree_landed(const Git& git, WorkspaceRequest request, const std::string& commit) {
  const std::string merge = std::exchange(request.commit, "");
  const auto head = WorkspaceManager::start_of(git, request);
  if (!head.ok()) return false;
  if (*head == commit) return true;
  const auto tree = git.text({"rev-parse", commit + "^{tree}"});
  const auto landed = git.text({"log", "--format=%T", "--max-count=" + std::to_string(kMaxLandedTrees), *head,
                                merge.empty() ? *head : merge, "--"});
  return tree.ok() && landed.ok() && landed->find(*tree) != std::string::npos;
}

}  // namespace

std::string Workspace::aside(std::size_t number) const {
  return root_ + (ignored_copied_ ? kIgnoredCopy : "/ignored") + "/" + std::to_string(number);
}

void WorkspaceManager::keep_ignored(Workspace& workspace, const std::string& commit, bool of_merge) {
  workspace.keeps_ignored_of_ = commit;
  workspace.keeps_of_merge_ = of_merge;
}

// Decides what stays beside the tree: what was there, what this check has left, or nothing.
Status WorkspaceManager::set_ignored_aside(Workspace& workspace) const {
  if (std::exchange(workspace.ignored_copied_, false)) {
    EZ_TRY(remove_tree(workspace.root_ + kIgnoredCopy));
    for (Workspace::Ignored& entry : workspace.ignored_) entry.in_tree = false;
  } else if (workspace.ignored_used_) {
    forget_ignored(workspace);  // the check has changed them
  }
  const bool has_better =
      !workspace.ignored_.empty() && workspace.ignored_of_merge_ && !workspace.keeps_of_merge_;
  if (workspace.keeps_ignored_of_.empty() || has_better) return {};
  const std::string folder = workspace.root_ + "/ignored";
  EZ_ASSIGN(const std::vector<std::string> paths, ignored_in(workspace));
  if (paths.empty() || paths.size() > kMaxIgnored) return {};
  forget_ignored(workspace);
  EZ_TRY(make_folders(folder));
  for (const std::string& path : paths) {
    const UniqueFd around = folder_around(workspace.tree_, path, false);
    const std::string to = workspace.aside(workspace.ignored_.size());
    if (around.valid() && ::renameat(around.get(), leaf_of(path).c_str(), AT_FDCWD, to.c_str()) == 0)
      workspace.ignored_.push_back({path, false});
  }
  workspace.ignored_since_ = workspace.keeps_ignored_of_;
  workspace.ignored_of_merge_ = workspace.keeps_of_merge_;
  return {};
}

void WorkspaceManager::forget_ignored(Workspace& workspace) const {
  [[maybe_unused]] const Status best_effort = remove_tree(workspace.root_ + "/ignored");
  workspace.ignored_.clear();
}

std::vector<std::string> WorkspaceManager::bring_ignored(Workspace& workspace,
                                                         const std::string& commit) const {
  std::vector<std::string> brought;
  const auto in_tree = [](const Workspace::Ignored& entry) { return entry.in_tree; };
  if (workspace.ignored_.empty() || !workspace.git_ ||
      std::any_of(workspace.ignored_.begin(), workspace.ignored_.end(), in_tree))
    return brought;
  const Git& git = *workspace.git_;
  const bool of_this_merge = workspace.ignored_of_merge_ && workspace.ignored_since_ == commit;
  const bool of_other_work =
      commit.empty() && !workspace.ignored_of_merge_ && workspace.request_.mode == WorkspaceMode::kWrite;
  if (!of_this_merge && !of_other_work && !has_tree_landed(git, workspace.request_, workspace.ignored_since_))
    return brought;
  // A file that the branch has lost meanwhile may live on in what was built of it.
  const auto fork = of_other_work ? git.text({"merge-base", workspace.ignored_since_, workspace.start_})
                                  : Result<std::string>(workspace.ignored_since_);
  if (!fork.ok()) return brought;
  GitCall lost;
  lost.arguments = {"diff-tree",   "-r", "--no-renames", "--diff-filter=D",
                    "--name-only", "-z", *fork,          commit.empty() ? workspace.start_ : commit};
  const auto removed = git.text(lost);
  auto own = ignored_in(workspace);
  if (!removed.ok() || !removed->empty() || !own.ok()) {
    forget_ignored(workspace);
    return brought;
  }
  if (commit.empty() && !std::exchange(workspace.ignored_copied_, true)) {
    const std::string copy = workspace.root_ + kIgnoredCopy;
    if (!make_folders(copy).ok() || !environments::copy_tree(workspace.root_ + "/ignored", copy).ok()) {
      [[maybe_unused]] const Status best_effort = remove_tree(copy);
      forget_ignored(workspace);
      return brought;
    }
  }
  workspace.ignored_before_ = std::move(*own);
  std::vector<std::string> arguments{"--literal-pathspecs", "ls-files", "--others",
                                     "--exclude-standard",  "-z",       "--"};
  for (std::size_t i = 0; i < workspace.ignored_.size(); ++i) {
    Workspace::Ignored& entry = workspace.ignored_[i];
    const UniqueFd around = folder_around(workspace.tree_, entry.path, true);
    entry.in_tree = around.valid() && ::renameat2(AT_FDCWD, workspace.aside(i).c_str(), around.get(),
                                                  leaf_of(entry.path).c_str(), RENAME_NOREPLACE) == 0;
    if (!entry.in_tree) continue;
    brought.push_back(entry.path);
    arguments.push_back(entry.path);
  }
  if (brought.empty()) return brought;
  workspace.ignored_used_ = true;
  // Another .gitignore may let through what an earlier one kept out; it must not become work of this attempt.
  const auto let_through = git.text(workspace.git_call(std::move(arguments)));
  if (let_through.ok() && let_through->empty()) return brought;
  put_ignored_back(workspace);
  forget_ignored(workspace);
  return {};
}

void WorkspaceManager::put_ignored_back(Workspace& workspace) const {
  for (std::size_t i = 0; i < workspace.ignored_.size(); ++i) {
    Workspace::Ignored& entry = workspace.ignored_[i];
    if (!entry.in_tree) continue;
    entry.in_tree = false;
    const UniqueFd around = folder_around(workspace.tree_, entry.path, false);
    if (around.valid())
      ::renameat(around.get(), leaf_of(entry.path).c_str(), AT_FDCWD, workspace.aside(i).c_str());
  }
  // What the check has made besides goes, so that the next one begins as this one did.
  if (workspace.request_.mode == WorkspaceMode::kRead) {
    [[maybe_unused]] const Status best_effort = workspace.large_.empty() ? fill(workspace) : Status();
    [[maybe_unused]] const Status also = clear_untracked(workspace);
    return;
  }
  const auto now = ignored_in(workspace);
  if (!now.ok()) return;
  const std::vector<std::string>& before = workspace.ignored_before_;
  for (const std::string& path : *now) {
    if (std::find(before.begin(), before.end(), path) != before.end()) continue;
    if (folder_around(workspace.tree_, path, false).valid()) [[maybe_unused]]
      const Status best_effort = remove_tree(workspace.tree_ + "/" + path);
  }
}

}  // namespace ez::agents
