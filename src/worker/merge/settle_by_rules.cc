#include "worker/merge/settle_by_rules.h"

#include "checks/reading/check_text.h"
#include "checks/reading/merged_tests.h"
#include "checks/reading/test_reader.h"
#include "sandbox/files.h"
#include "worker/merge/rules/text_merge.h"

namespace ez::agents {
namespace {

// Empty: a side deleted the file, or each gave it another mode.
std::string merged_mode(const MergeFile& file) {
  const auto& [base, ours, theirs] = file.sides;
  if (ours.mode.empty() || theirs.mode.empty()) return "";
  if (ours.mode == base.mode) return theirs.mode;
  return theirs.mode == base.mode || theirs.mode == ours.mode ? ours.mode : "";
}

bool loses_tests(const std::string& path, const std::array<std::string_view, 3>& sides,
                 const std::string& merged) {
  const checks::ProtectedPaths paths({}, "", "");
  if (!checks::may_hold_tests(paths, path)) return false;
  const auto read = [&](std::string_view text) {
    checks::TestFiles files;
    files.emplace_back(path, std::string(text), checks::host_of(paths, path), true);
    return files;
  };
  const checks::TestChanges lost =
      checks::tests_lost_in({read(sides[0]), read(sides[1]), read(sides[2]), read(merged)}, {path});
  return !lost.deleted.empty() || !lost.skipped.empty() || !lost.weakened.empty();
}

std::optional<rules::TextMerge> settle_file(const MergeFile& file, const checks::BlobTexts& blobs) {
  std::array<std::string_view, 3> sides;
  for (std::size_t i = 0; i < sides.size(); ++i) {
    const std::string& blob = file.sides[i].blob;
    if (blob.empty()) continue;
    sides[i] = blobs.at(blob);
    if (sides[i] == blob || sides[i].find('\0') != std::string_view::npos) return std::nullopt;
  }
  rules::TextMerge merged = rules::merge_text(file.path, sides, !file.sides[0].mode.empty());
  if (!merged.problems.empty() || loses_tests(file.path, sides, merged.text)) return std::nullopt;
  return merged;
}

// The tree of the problem with these texts, one for each of its files.
Result<std::string> write_settled_tree(const Git& git, const MergeProblem& problem,
                                       const std::vector<std::string>& texts) {
  const TemporaryFolder folder("settlement");
  if (folder.path().empty()) return Error(Code::IoFailed, "no temporary folder for a settled conflict");
  GitCall call;
  call.arguments = {"hash-object", "-w", "--no-filters", "--"};
  for (std::size_t i = 0; i < texts.size(); ++i) {
    call.arguments.push_back(folder.path() + "/" + std::to_string(i));
    EZ_TRY(write_file(call.arguments.back(), texts[i]));
  }
  EZ_ASSIGN(const std::string stored, git.text(call));
  const std::vector<std::string_view> blobs = checks::lines_of(stored);
  if (blobs.size() != texts.size()) return Error(Code::GitFailed, "git hash-object: " + stored);
  call.index_file = folder.path() + "/index";
  call.arguments = {"read-tree", problem.tree};
  EZ_TRY(git.text(call));
  call.arguments = {"update-index", "-z", "--index-info"};
  for (std::size_t i = 0; i < blobs.size(); ++i) {
    const MergeFile& file = problem.files[i];
    call.input.append(merged_mode(file) + " ").append(blobs[i]).append("\t" + file.path).push_back('\0');
  }
  EZ_TRY(git.text(call));
  call.input.clear();
  call.arguments = {"write-tree"};
  return git.text(call);
}

}  // namespace

Result<std::optional<Settlement>> settle_by_rules(const Git& git, const MergeProblem& problem) {
  const std::optional<Settlement> unsettled;
  // Git also says this of a text whose attributes forbid merging it.
  const bool is_binary = checks::contains(problem.text, "Cannot merge binary files");
  if (!problem.may_settle || problem.files.empty() || is_binary) return unsettled;
  std::vector<checks::FileVersions> versions;
  for (const MergeFile& file : problem.files) {
    if (merged_mode(file).empty()) return unsettled;
    versions.push_back({file.path, {file.sides[0].blob, file.sides[1].blob, file.sides[2].blob}});
  }
  EZ_ASSIGN(const std::optional<checks::BlobTexts> blobs, checks::read_blob_texts(git, versions));
  if (!blobs) return unsettled;
  Settlement settled;
  std::vector<std::string> texts;
  bool added = false, by_tokens = false;
  for (const MergeFile& file : problem.files) {
    std::optional<rules::TextMerge> merged = settle_file(file, *blobs);
    if (!merged) return unsettled;
    added = added || merged->joined_additions;
    by_tokens = by_tokens || merged->merged_tokens;
    texts.push_back(std::move(merged->text));
    settled.files.push_back(file.path);
  }
  settled.how = added && by_tokens
                    ? "both sides add lines at the same place, and change different parts of a line"
                : added     ? "both sides add lines at the same place"
                : by_tokens ? "the sides change different parts of a line"
                            : "the sides change neighbouring lines";
  EZ_ASSIGN(settled.tree, write_settled_tree(git, problem, texts));
  return std::optional(std::move(settled));
}

}  // namespace ez::agents
