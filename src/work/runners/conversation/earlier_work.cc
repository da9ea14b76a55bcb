#include "runners/conversation/earlier_work.h"

#include <algorithm>
#include <array>
#include <map>

#include "base/shortened.h"
#include "base/split.h"
#include "checks/trials/given_tests.h"
#include "git/workspace/git_diff.h"
#include "git/workspace/squash.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxEarlierDiff = 12 * 1024;
constexpr std::size_t kMaxConflictingFiles = 100;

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

// Of a conflicting file: the base, the workspace's side and the earlier work's. An empty mode: it is absent.
struct StagedBlob {
  std::string mode, object;
};
using ConflictStages = std::array<StagedBlob, 3>;

// The blob with the changes of the earlier work that do not conflict. `folder`: for temporary files.
Result<std::string> blob_without_conflicts(const Git& git, const ConflictStages& stages,
                                           const std::string& folder) {
  const std::string& ours = stages[1].object;
  for (std::size_t i = 0; i < stages.size(); ++i) {
    if (!stages[i].mode.starts_with("100")) return ours;
    GitCall read;
    read.arguments = {"cat-file", "blob", stages[i].object};
    EZ_ASSIGN(const ProcessOutcome blob, git.run(read));
    if (blob.exit_code != 0 || blob.cut) return ours;
    EZ_TRY(write_file(folder + "/" + std::to_string(i), blob.out, 0600));
  }
  GitCall merge;
  merge.arguments = {"merge-file", "--ours", folder + "/1", folder + "/0", folder + "/2"};
  EZ_ASSIGN(const ProcessOutcome merged, git.run(merge));
  if (merged.exit_code != 0) return ours;  // it is binary
  return git.text({"hash-object", "-w", "--no-filters", folder + "/1"});
}

Result<std::string> tree_without_conflicts(const Git& git, const std::string& tree,
                                           const std::map<std::string, ConflictStages>& conflicts) {
  const TemporaryFolder folder("earlier-work");
  if (folder.path().empty()) return Error(Code::IoFailed, "there is no temporary folder");
  std::string entries;
  for (const auto& [path, stages] : conflicts) {
    if (stages[1].mode.empty()) {
      entries += "0 " + std::string(tree.size(), '0');
    } else {
      EZ_ASSIGN(const std::string blob, blob_without_conflicts(git, stages, folder.path()));
      entries += stages[1].mode + " " + blob;
    }
    entries += "\t" + path + '\0';
  }
  GitCall call;
  call.work_tree = folder.path();
  call.index_file = folder.path() + "/index";
  call.arguments = {"read-tree", tree};
  EZ_TRY(git.text(call));
  call.arguments = {"update-index", "-z", "--index-info"};
  call.input = std::move(entries);
  EZ_TRY(git.text(call));
  call.arguments = {"write-tree"};
  call.input.clear();
  return git.text(call);
}

// Of the files that ez has put into the fresh tree, those that are staged stay.
Status lay_tree(const Workspace& workspace, std::string tree) {
  const Git& git = *workspace.git();
  EZ_ASSIGN(const std::string staged, git.text(workspace.git_call({"write-tree"})));
  EZ_ASSIGN(const std::vector<Change> given, diff_trees(git, workspace.start(), staged));
  std::map<std::string, ConflictStages> kept;
  for (const Change& change : given) kept[change.path][1] = {change.new_mode, change.new_blob};
  if (!kept.empty()) {
    EZ_ASSIGN(tree, tree_without_conflicts(git, tree, kept));
  }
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
  GitCall call;
  call.arguments = {"merge-tree", "--write-tree", "--no-messages", "-z", workspace.start(), commit};
  EZ_ASSIGN(const ProcessOutcome merged, git.run(call));
  // The tree, then "MODE OBJECT STAGE\tPATH" for each side of a conflict.
  const std::vector<std::string> parts = split_ended(merged.out, '\0');
  if (merged.exit_code > 1 || merged.cut || parts.empty())
    return Error(Code::GitFailed, "git merge-tree: " + merged.err);
  std::map<std::string, ConflictStages> conflicts;
  for (std::size_t i = 1; i < parts.size() && !parts[i].empty(); ++i) {
    const std::size_t tab = parts[i].find('\t');
    const std::vector<std::string> words = split_between(parts[i].substr(0, tab), ' ');
    if (tab == std::string::npos || words.size() != 3 || words[2] < "1" || words[2] > "3")
      return Error(Code::GitFailed, "git merge-tree lists a conflict in an unknown form");
    const std::string path = parts[i].substr(tab + 1);
    // git has moved a file of the workspace aside for a folder or a link.
    if (path.ends_with("~" + workspace.start()))
      return Error(Code::GitFailed, "a file has become a folder or a link");
    conflicts[path][static_cast<std::size_t>(words[2][0] - '1')] = {words[0], words[1]};
  }
  if (conflicts.size() > kMaxConflictingFiles || (merged.exit_code == 1 && conflicts.empty()))
    return Error(Code::GitFailed, "too much of it conflicts");
  std::string tree = parts[0];
  if (!conflicts.empty()) {
    EZ_ASSIGN(tree, tree_without_conflicts(git, parts[0], conflicts));
  }
  EZ_TRY(lay_tree(workspace, tree));
  for (const auto& [path, stages] : conflicts) files.push_back(path);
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
