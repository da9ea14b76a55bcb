#include "worker/merge/damaged_merge.h"

#include "base/split.h"
#include "checks/reading/test_reader.h"
#include "git/workspace/git_diff.h"
#include "git/workspace/merge_problem.h"
#include "git/workspace/squash.h"
#include "worker/merge/rules/verify_merge.h"

namespace ez::agents {
namespace {

constexpr std::size_t kFilesReadTogether = 5;  // read_blob_texts() takes so many, whatever their size

// By commit, the files that differ from both parents, with the blobs of ours, theirs and the merge.
using JointFiles = std::map<std::string, std::vector<checks::FileVersions>>;

Result<JointFiles> files_of_both_sides(const Git& git, std::span<const MergedTree> merges) {
  GitCall call;
  call.arguments = {"diff-tree", "--stdin", "-r", "-c", "-M", "--raw", "--no-abbrev", "-z"};
  call.max_output_bytes = kMaxSettledBytes;
  for (const MergedTree& merge : merges) {
    if (merge.is_new) call.input += merge.commit + "\n";
  }
  JointFiles files;
  if (call.input.empty()) return files;
  EZ_ASSIGN(const std::string listed, git.text(call));
  const std::vector<std::string> parts = split_zero(listed);
  std::string commit;
  for (std::size_t at = 0; at + 1 < parts.size(); ++at) {
    if (!parts[at].starts_with("::")) {
      commit = parts[at];
      continue;
    }
    // Three modes, three blobs and a status; then the path.
    const std::vector<std::string> fields = split_between(parts[at].substr(2), ' ');
    const std::string& path = parts[++at];
    if (fields.size() == 7 && is_file_mode(fields[0]) && is_file_mode(fields[1]) && is_file_mode(fields[2]))
      files[commit].push_back({path, {fields[3], fields[4], fields[5]}});
  }
  return files;
}

Result<std::string> damage_in_file(const Git& git, const std::string& commit,
                                   const checks::FileVersions& file, const checks::BlobTexts& texts,
                                   std::string& unread) {
  for (const std::string& blob : file.blobs) {
    if (texts.at(blob) == blob) return std::string();
  }
  const rules::MergedFile kind(file.path);
  const std::string& ours = texts.at(file.blobs[0]);
  const auto damage_with = [&](std::string_view base) {
    return rules::merge_damage(kind, {base, ours, texts.at(file.blobs[1])}, texts.at(file.blobs[2]), &unread);
  };
  // No base excuses less than a side in its place, so the real one is seldom needed.
  if (damage_with(ours).empty()) return std::string();
  EZ_ASSIGN(const std::string base, git.text({"merge-base", commit + "^1", commit + "^2"}));
  GitCall show;
  show.arguments = {"cat-file", "blob", base + ":" + file.path};
  show.max_output_bytes = kMaxSettledBytes;
  EZ_ASSIGN(const ProcessOutcome shown, git.run(show));
  return damage_with(shown.exit_code == 0 ? shown.out : ours);
}

}  // namespace

Result<std::optional<DamagedMerge>> find_damaged_merge(const Git& git, std::span<const MergedTree> landings,
                                                       const Job& job) {
  std::vector<MergedTree> merges(landings.begin(), landings.end());
  for (MergedTree& merge : merges) {
    if (!merge.is_new || !job.item.workspace.of_goal) continue;
    EZ_ASSIGN(merge.commit, as_merge_commit(git, merge.commit));
  }
  EZ_ASSIGN(JointFiles files, files_of_both_sides(git, merges));
  for (std::size_t i = 0; i < merges.size(); ++i) {
    for (std::span<const checks::FileVersions> left = files[merges[i].commit]; !left.empty();) {
      const auto some = left.first(std::min(left.size(), kFilesReadTogether));
      left = left.subspan(some.size());
      EZ_ASSIGN(const auto texts, checks::read_blob_texts(git, std::vector(some.begin(), some.end())));
      if (!texts)
        return Error(Code::GitFailed, "the merged files of " + merges[i].commit + " cannot be read");
      for (const checks::FileVersions& file : some) {
        std::string unread;
        EZ_ASSIGN(std::string damage, damage_in_file(git, merges[i].commit, file, *texts, unread));
        if (!damage.empty()) return std::optional(DamagedMerge{i, file.path, std::move(damage)});
        if (!unread.empty())
          job.log.note("the merge of " + file.path + " is only partly verified: " + unread);
      }
    }
  }
  return std::optional<DamagedMerge>();
}

}  // namespace ez::agents
