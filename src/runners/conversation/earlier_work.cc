#include "runners/conversation/earlier_work.h"

#include "base/shortened.h"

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

}  // namespace

Status restore_work(const Workspace& workspace, const Value& work) {
  const std::string commit = object_in(work, "commit");
  if (commit.empty() || workspace.request().mode != WorkspaceMode::kWrite) return {};
  const Git& git = *workspace.git();
  EZ_ASSIGN(const std::string tree, git.text({"merge-tree", "--write-tree", workspace.start(), commit}));
  EZ_TRY(git.run(workspace.git_call({"update-index", "-q", "--refresh"})));
  EZ_TRY(git.text(workspace.git_call({"read-tree", "-m", "-u", workspace.start(), tree})));
  EZ_TRY(git.text(workspace.git_call({"read-tree", "--reset", workspace.start()})));
  (void)drop_branch_aside(workspace, commit);
  return {};
}

std::string diff_of_work(const Workspace& workspace, const Value& work) {
  const std::string base = object_in(work, "base");
  const std::string commit = object_in(work, "commit");
  if (base.empty() || commit.empty() || workspace.git() == nullptr) return "";
  if (const auto merged = workspace.git()->is_ancestor(commit, workspace.start()); merged.ok() && *merged)
    return "";
  GitCall call;
  call.arguments = {"diff-tree", "--stat", "--patch", "--no-ext-diff", "--no-textconv", base, commit};
  call.max_output_bytes = kMaxEarlierDiff;
  const auto diff = workspace.git()->run(call);
  if (!diff.ok() || diff->out.empty()) return "";
  return "These changes of the last attempt (commit " + commit.substr(0, 12) +
         ") are not in the workspace:\n\n" + shortened(diff->out, kMaxEarlierDiff) +
         (diff->cut ? "\n[and more]" : "");
}

}  // namespace ez::agents
