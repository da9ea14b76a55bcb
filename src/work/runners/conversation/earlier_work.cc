#include "runners/conversation/earlier_work.h"

#include <algorithm>

#include "base/shortened.h"
#include "checks/trials/given_tests.h"
#include "git/workspace/git_diff.h"
#include "git/workspace/squash.h"
#include "git/workspace/three_way.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxEarlierDiff = 12 * 1024;

// Empty for what is no name of an object.
std::string object_in(const Value& work, std::string_view key) {
  const std::string name(work.string_or(key, ""));
  return name.find_first_not_of("0123456789abcdef") == std::string::npos ? name : "";
}

// The same attempt before its worker died: its branch was put aside for this workspace.
Status drop_branch_aside(const Workspace& workspace, const std::string& commit) {
  const Git& git = *workspace.git();
  EZ_ASSIGN(const FileLock lock, git.lock_branches(std::chrono::minutes(1)));
  EZ_TRY(
      git.move_branch(workspace.branch() + "-kept-" + commit.substr(0, 10), "", commit, "ez: goes on", lock));
  return {};
}

// Of the files that ez has put into the fresh tree, those that are staged stay.
Status lay_tree(const Workspace& workspace, std::string tree) {
  const Git& git = *workspace.git();
  EZ_ASSIGN(const std::string staged, git.text(workspace.git_call({"write-tree"})));
  EZ_ASSIGN(const std::vector<Change> given, diff_trees(git, workspace.start(), staged));
  std::vector<MergeFile> kept;
  for (const Change& change : given)
    kept.push_back({change.path, {{{}, {change.new_mode, change.new_blob}, {}}}});
  EZ_ASSIGN(tree, tree_with_conflicts(git, tree, kept, ConflictsAre::kOurs));
  EZ_TRY(git.run(workspace.git_call({"update-index", "-q", "--refresh"})));
  EZ_TRY(git.text(workspace.git_call({"read-tree", "--reset", "-u", staged, tree})));
  EZ_TRY(git.text(workspace.git_call({"read-tree", "--reset", workspace.start()})));
  return {};
}

}  // namespace

Status restore_work(const Workspace& workspace, const Value& work) {
  const std::string commit = object_in(work, "commit");
  if (commit.empty() || workspace.request().mode != WorkspaceMode::kWrite) return {};
  const Git& git = *workspace.git();
  EZ_ASSIGN(const std::string tree, git.text({"merge-tree", "--write-tree", workspace.start(), commit}));
  EZ_TRY(lay_tree(workspace, tree));
  (void)drop_branch_aside(workspace, commit);
  return {};
}

Result<std::vector<std::string>> restore_what_applies(const Workspace& workspace, const Value& work) {
  const std::string commit = object_in(work, "commit");
  std::vector<std::string> files;
  if (commit.empty() || workspace.request().mode != WorkspaceMode::kWrite) return files;
  const Git& git = *workspace.git();
  EZ_ASSIGN(const std::string base, git.text({"merge-base", workspace.start(), commit}));
  EZ_ASSIGN(const MergeProblem merged, merge_three_way(git, {base, workspace.start(), commit}));
  if (!merged.text.empty() && !can_show_conflicts(merged.files))
    return Error(Code::GitFailed, "too much of it conflicts, or a file has become a folder or a link");
  EZ_ASSIGN(const std::string tree, tree_with_conflicts(git, merged.tree, merged.files, ConflictsAre::kOurs));
  EZ_TRY(lay_tree(workspace, tree));
  for (const MergeFile& file : merged.files) files.push_back(file.path);
  return files;
}

bool has_own_changes(const Workspace& workspace, const Value& work, const protocol::GoalWork& goal) {
  const std::string commit = object_in(work, "commit");
  if (commit.empty() || workspace.git() == nullptr) return false;
  const auto changes = diff_trees(*workspace.git(), object_in(work, "base"), commit);
  const auto is_own = [&](const Change& change) { return !checks::is_supplied(goal, change); };
  return !changes.ok() || std::ranges::any_of(*changes, is_own);
}

std::string diff_of_work(const Workspace& workspace, const Value& work, const protocol::GoalWork& goal) {
  const std::string base = object_in(work, "base");
  const std::string commit = object_in(work, "commit");
  if (base.empty() || commit.empty() || workspace.git() == nullptr) return "";
  if (const auto merged = has_landed_in(*workspace.git(), commit, workspace.start()); merged.ok() && *merged)
    return "";
  GitCall call;
  call.arguments = {"diff-tree", "--stat", "--patch", "--no-ext-diff", "--no-textconv", base, commit, "--"};
  if (const auto changes = diff_trees(*workspace.git(), base, commit); changes.ok()) {
    for (const Change& change : *changes) {
      if (checks::is_supplied(goal, change)) call.arguments.push_back(":(exclude,literal)" + change.path);
    }
  }
  call.max_output_bytes = kMaxEarlierDiff;
  const auto diff = workspace.git()->run(call);
  if (!diff.ok() || diff->out.empty()) return "";
  return "These changes of the last attempt (commit " + commit.substr(0, 12) +
         ") are not in the workspace:\n\n" + shortened(diff->out, kMaxEarlierDiff) +
         (diff->cut ? "\n[and more]" : "");
}

}  // namespace ez::agents
