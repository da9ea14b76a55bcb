#include "worker/merge/settle_by_rules.h"

#include <algorithm>

#include "base/value_members.h"
#include "checks/reading/check_text.h"
#include "checks/reading/merged_tests.h"
#include "checks/reading/test_reader.h"
#include "orchestration/goal/design.h"
#include "sandbox/files.h"
#include "worker/merge/rules/text_merge.h"
#include "worker/merge/rules/verify_merge.h"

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

// Nullopt: one is binary or too large.
std::optional<rules::MergeTexts> texts_of_sides(const MergeFile& file, const checks::BlobTexts& blobs) {
  std::array<std::string_view, 3> sides;
  for (std::size_t i = 0; i < sides.size(); ++i) {
    const std::string& blob = file.sides[i].blob;
    if (blob.empty()) continue;
    sides[i] = blobs.at(blob);
    if (sides[i] == blob || sides[i].find('\0') != std::string_view::npos) return std::nullopt;
  }
  return sides;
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
  return settle_with_locks(git, problem, {});
}

Result<std::optional<Settlement>> settle_with_locks(const Git& git, const MergeProblem& problem,
                                                    const LockWriter& write_lock, const Value& test_versions,
                                                    bool has_design) {
  const std::optional<Settlement> unsettled;
  if (!problem.may_settle || problem.files.empty() || problem.has_merge_attribute) return unsettled;
  std::vector<checks::FileVersions> versions;
  for (const MergeFile& file : problem.files) {
    if (merged_mode(file).empty()) return unsettled;
    versions.push_back({file.path, {file.sides[0].blob, file.sides[1].blob, file.sides[2].blob}});
  }
  EZ_ASSIGN(const std::optional<checks::BlobTexts> blobs, checks::read_blob_texts(git, versions));
  if (!blobs) return unsettled;
  Settlement settled;
  std::vector<std::string> texts;
  std::map<std::size_t, rules::MergeTexts> locks;  // by their place among the files
  for (const MergeFile& file : problem.files) {
    const std::optional<rules::MergeTexts> sides = texts_of_sides(file, *blobs);
    if (!sides) return unsettled;
    settled.files.push_back(file.path);
    const Value::List& written = list_at(test_versions, file.path);
    const auto ours = std::ranges::find(written, Value(file.sides[1].blob));
    const auto theirs = std::ranges::find(written, Value(file.sides[2].blob));
    if (ours != written.end() && theirs != written.end()) {
      texts.emplace_back((*sides)[ours > theirs ? 1 : 2]);
      settled.how = "one side has a later test writer's version";
      continue;
    }
    if (rules::MergedFile(file.path).is_lock) {
      if (!write_lock) return unsettled;
      locks[texts.size()] = *sides;
      texts.emplace_back((*sides)[1]);
      continue;
    }
    const bool is_design = has_design && file.path == orchestration::goals::kDesignPath;
    rules::TextMerge merged = rules::merge_text(file.path, *sides, is_design);
    if (!merged.problem.empty() || loses_tests(file.path, *sides, merged.text)) return unsettled;
    texts.push_back(std::move(merged.text));
    settled.how =
        is_design ? "the sides edit different lines of the design" : "both sides add lines at the same place";
  }
  for (const auto& [index, sides] : locks) {
    const std::string& path = problem.files[index].path;
    EZ_ASSIGN(const std::string tree, write_settled_tree(git, problem, texts));
    EZ_ASSIGN(texts[index], write_lock(tree, path));
    if (const std::string damage = rules::lock_damage(rules::MergedFile(path), sides, texts[index]);
        !damage.empty())
      return Error(Code::MergeConflict, "in the regenerated " + path + ", " + damage);
  }
  if (!locks.empty())
    settled.how.append(settled.how.empty() ? "" : ", and ").append("a lock file was regenerated by its tool");
  EZ_ASSIGN(settled.tree, write_settled_tree(git, problem, texts));
  return std::optional(std::move(settled));
}

}  // namespace ez::agents
