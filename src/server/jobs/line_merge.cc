#include "jobs/line_merge.h"

#include <array>

#include "checks/reading/tree_edits.h"
#include "git/workspace/git_changes.h"
#include "git/workspace/git_diff.h"
#include "worker/merge/rules/text_merge.h"

namespace ez::jobs {

Result<std::string> blob_merged_by_line(const agents::Git& git, const agents::MergeFile& file) {
  std::array<std::string, 3> texts;
  for (std::size_t i = 0; i < texts.size(); ++i) {
    const agents::MergeSide& side = file.sides[i];
    EZ_ASSIGN(texts[i], agents::checks::blob_text(git, side.mode, side.blob));
    if (!agents::is_file_mode(side.mode) || texts[i] == side.blob || texts[i].find('\0') != std::string::npos)
      return std::string();
  }
  agents::rules::TextMerge merged =
      agents::rules::merge_text(file.path, {texts[0], texts[1], texts[2]}, true);
  return merged.problem.empty() ? agents::checks::stored_blob(git, std::move(merged.text)) : std::string();
}

Status settle_by_line(const agents::Git& git, const std::string& commit, MergedWork& merged) {
  std::string entries;
  for (const agents::MergeFile& file : merged.conflicts) {
    EZ_ASSIGN(const std::string blob, blob_merged_by_line(git, file));
    if (blob.empty()) return {};
    entries += agents::checks::index_entry(commit, file.sides[1].mode, blob, file.path);
  }
  EZ_ASSIGN(const std::string settled,
            agents::checks::edited_commit(git, merged.tree, commit, std::move(entries)));
  EZ_ASSIGN(merged.tree, agents::tree_of(git, settled));
  merged.conflicts.clear();
  return {};
}

}  // namespace ez::jobs
