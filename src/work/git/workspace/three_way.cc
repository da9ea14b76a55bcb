#include "git/workspace/three_way.h"

#include <algorithm>

#include "base/split.h"
#include "git/workspace/git_diff.h"
#include "git/workspace/tree_merge.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr int kMostCountedConflicts = 127;  // a higher exit status of `git merge-file` is an error

// `folder`: for temporary files.
Result<std::string> blob_with_conflicts(const Git& git, const MergeFile& file, ConflictsAre how,
                                        const std::string& folder) {
  const std::string& ours = file.sides[1].blob;
  for (std::size_t i = 0; i < file.sides.size(); ++i) {
    const MergeSide& side = file.sides[i];
    std::string text;
    if (i > 0 || !side.mode.empty()) {
      if (!is_file_mode(side.mode)) return ours;
      GitCall read;
      read.arguments = {"cat-file", "blob", side.blob};
      read.max_output_bytes = kMaxSettledBytes;
      EZ_ASSIGN(ProcessOutcome blob, git.run(read));
      if (blob.exit_code != 0 || blob.cut) return ours;
      text = std::move(blob.out);
    }
    EZ_TRY(write_file(folder + "/" + std::to_string(i), text, 0600));
  }
  GitCall merge;
  merge.arguments = {"merge-file", "-L", "the user's code", "-L", "base", "-L", "your earlier work"};
  if (how == ConflictsAre::kOurs) merge.arguments.emplace_back("--ours");
  merge.arguments.insert(merge.arguments.end(), {folder + "/1", folder + "/0", folder + "/2"});
  EZ_ASSIGN(const ProcessOutcome merged, git.run(merge));
  if (merged.exit_code > kMostCountedConflicts) return ours;  // it is binary
  return git.text({"hash-object", "-w", "--no-filters", folder + "/1"});
}

GitCall commit_tree_call(const std::string& tree, const std::vector<std::string>& parents,
                         const std::string& message) {
  GitCall call;
  call.arguments = {"commit-tree", tree, "-F", "-"};
  for (const std::string& parent : parents) call.arguments.insert(call.arguments.end(), {"-p", parent});
  call.input = message.ends_with('\n') ? message : message + "\n";
  return call;
}

}  // namespace

Result<MergeProblem> merge_three_way(const Git& git, const ThreeWay& sides) {
  EZ_ASSIGN(const std::string listed, git.text({"rev-parse", sides.base + "^{tree}", sides.ours + "^{tree}",
                                                sides.theirs + "^{tree}"}));
  const std::vector<std::string> trees = split_ended(listed, '\n');
  if (trees.size() != 3) return Error(Code::GitFailed, "git rev-parse: " + listed);
  if (trees[0] == trees[1] || trees[0] == trees[2] || trees[1] == trees[2]) {
    MergeProblem clean;
    clean.tree = trees[0] == trees[1] ? trees[2] : trees[1];
    return clean;
  }
  // Before git 2.40, merge-tree takes its base only from history.
  EZ_ASSIGN(const std::string base, write_scratch_commit(git, trees[0], {}, "base"));
  EZ_ASSIGN(const std::string ours, write_scratch_commit(git, trees[1], {base}, "ours"));
  EZ_ASSIGN(const std::string theirs, write_scratch_commit(git, trees[2], {base}, "theirs"));
  const TemporaryFolder folder("three-way");
  if (folder.path().empty()) return Error(Code::IoFailed, "there is no temporary folder");
  EZ_TRY(make_folders(folder.path() + "/tree"));
  EZ_ASSIGN(MergeProblem merged, TreeMerger(git, folder.path(), folder.path() + "/tree").merge(ours, theirs));
  if (!merged.text.empty() && merged.files.empty()) merged.files.push_back({".", {}});
  return merged;
}

bool can_show_conflicts(const std::vector<MergeFile>& conflicts) {
  constexpr std::size_t kMaxShownFiles = 100;
  // git moves such a file aside, to PATH~COMMIT.
  const auto is_unusual = [](const MergeFile& file) {
    return file.path == "." || (file.path.find('~') != std::string::npos &&
                                is_object_id(file.path.substr(file.path.rfind('~') + 1)));
  };
  return conflicts.size() <= kMaxShownFiles && std::ranges::none_of(conflicts, is_unusual);
}

Result<std::string> tree_with_conflicts(const Git& git, const std::string& tree,
                                        const std::vector<MergeFile>& conflicts, ConflictsAre how) {
  if (conflicts.empty() || conflicts[0].path == ".") return tree;
  const TemporaryFolder folder("conflicts");
  if (folder.path().empty()) return Error(Code::IoFailed, "there is no temporary folder");
  std::string entries;
  for (const MergeFile& file : conflicts) {
    if (file.sides[1].mode.empty()) {
      entries += "0 " + std::string(tree.size(), '0');
    } else {
      EZ_ASSIGN(const std::string blob, blob_with_conflicts(git, file, how, folder.path()));
      entries += file.sides[1].mode + " " + blob;
    }
    entries += "\t" + file.path + '\0';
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

Result<std::string> tree_of(const Git& git, const std::string& commit) {
  return git.text({"rev-parse", "--verify", "--end-of-options", commit + "^{tree}"});
}

Result<std::string> write_commit(const Git& git, const std::string& tree,
                                 const std::vector<std::string>& parents, const std::string& message) {
  return git.text(commit_tree_call(tree, parents, message));
}

Result<std::string> write_scratch_commit(const Git& git, const std::string& tree,
                                         const std::vector<std::string>& parents,
                                         const std::string& message) {
  GitCall call = commit_tree_call(tree, parents, message);
  call.environment = {"GIT_AUTHOR_DATE=2000-01-01T00:00:00Z", "GIT_COMMITTER_DATE=2000-01-01T00:00:00Z"};
  return git.text(call);
}

Result<std::string> commit_with_both(const Git& git, const std::string& ours, const std::string& theirs) {
  EZ_ASSIGN(const std::string common, git.text({"merge-base", ours, theirs}));
  if (common == ours || common == theirs) return common == ours ? theirs : ours;
  EZ_ASSIGN(const MergeProblem merged, merge_three_way(git, {common, ours, theirs}));
  if (!merged.text.empty()) return std::string();
  return write_commit(git, merged.tree, {ours, theirs}, "Merge commit " + theirs.substr(0, 12));
}

}  // namespace ez::agents
