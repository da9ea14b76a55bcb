#include "jobs/dropped_lines.h"

#include <map>
#include <unordered_map>

#include "base/ascii.h"
#include "base/display_text.h"
#include "base/shortened.h"
#include "base/split.h"
#include "checks/reading/tree_edits.h"
#include "git/workspace/git_diff.h"
#include "worker/merge/rules/sequence_diff.h"

namespace ez::jobs {
namespace {

constexpr std::size_t kMaxShownLineLength = 160;
constexpr std::size_t kMaxLinesInstead = 5;

using VersionsByPath = std::map<std::string, agents::Change>;

// The files of `own` that are different in `other`, also under another name.
Result<VersionsByPath> other_versions(const agents::Git& git, const std::string& own,
                                      const std::string& other) {
  EZ_ASSIGN(const std::vector<agents::Change> changes, agents::diff_trees(git, own, other));
  VersionsByPath versions;
  for (const agents::Change& change : changes) versions[change.path] = change;
  EZ_ASSIGN(const std::string listed,
            git.text({"diff-tree", "-r", "-M", "-z", "--name-status", "--diff-filter=R", own, other}));
  const std::vector<std::string> renames = agents::split_zero(listed);
  for (std::size_t i = 0; i + 2 < renames.size(); i += 3) {
    versions[renames[i + 1]].new_mode = versions[renames[i + 2]].new_mode;
    versions[renames[i + 1]].new_blob = versions[renames[i + 2]].new_blob;
  }
  std::erase_if(versions, [](const auto& entry) {
    return entry.second.old_mode.empty() || entry.second.old_blob == entry.second.new_blob;
  });
  return versions;
}

std::vector<std::string_view> stripped_lines(std::string_view text) {
  std::vector<std::string_view> lines;
  while (!text.empty()) lines.push_back(strip(take_until(text, '\n')));
  return lines;
}

// Lines are compared by position, since a `return` elsewhere replaces none here.
agents::rules::Edits line_edits(agents::rules::Sequence own, agents::rules::Sequence other) {
  return agents::rules::diff_sequences(own, other, [](const auto&) { return 0; });
}

// For each line of `own`.
std::vector<bool> absent_from(agents::rules::Sequence own, agents::rules::Sequence other) {
  std::vector<bool> absent(own.size());
  for (const agents::rules::Edit& edit : line_edits(own, other)) {
    for (std::size_t i = edit.begin; i < edit.end; ++i) absent[i] = true;
  }
  return absent;
}

Status add_dropped_of_file(const agents::Git& git, const agents::Change& to_base,
                           const agents::Change& to_result, std::vector<DroppedLine>& dropped) {
  using agents::checks::blob_text;
  EZ_ASSIGN(const std::string own, blob_text(git, to_base.old_mode, to_base.old_blob));
  if (!agents::is_file_mode(to_base.old_mode) || own == to_base.old_blob || own.find('\0') != own.npos) {
    dropped.push_back({to_base.path});
    return {};
  }
  EZ_ASSIGN(const std::string base, blob_text(git, to_base.new_mode, to_base.new_blob));
  EZ_ASSIGN(const std::string result, blob_text(git, to_result.new_mode, to_result.new_blob));
  const std::vector<std::string_view> lines = stripped_lines(own), left = stripped_lines(result);
  const std::vector<bool> is_new = absent_from(lines, stripped_lines(base));
  std::unordered_map<std::string_view, int> before, after;
  for (const std::string_view line : lines) ++before[line];
  for (const std::string_view line : left) ++after[line];
  for (const agents::rules::Edit& edit : line_edits(lines, left)) {
    const std::size_t known = dropped.size();
    for (std::size_t i = edit.begin; i < edit.end; ++i) {
      const bool has_moved = before[lines[i]] == 1 && after[lines[i]] == 1;
      if (is_new[i] && !has_moved && !lines[i].empty())
        dropped.push_back({to_base.path, i + 1, std::string(lines[i])});
    }
    if (dropped.size() == known) continue;
    const std::size_t end = std::min(edit.side_end, edit.side_begin + kMaxLinesInstead);
    for (std::size_t i = edit.side_begin; i < end; ++i)
      dropped.back().instead.push_back(clipped(printable(left[i]), kMaxShownLineLength));
    if (end < edit.side_end) dropped.back().instead.emplace_back("…");
  }
  return {};
}

// Our side is the person's, and their side is the result.
Status add_dropped(const agents::Git& git, const agents::ThreeWay& sides, std::vector<DroppedLine>& dropped) {
  EZ_ASSIGN(const VersionsByPath in_base, other_versions(git, sides.ours, sides.base));
  EZ_ASSIGN(const VersionsByPath in_result, other_versions(git, sides.ours, sides.theirs));
  for (const auto& [path, to_result] : in_result) {
    if (const auto to_base = in_base.find(path); to_base != in_base.end())
      EZ_TRY(add_dropped_of_file(git, to_base->second, to_result, dropped));
  }
  return {};
}

}  // namespace

Result<std::vector<DroppedLine>> dropped_lines(const agents::Git& git, const Work& work,
                                               const std::string& present, const std::string& result) {
  std::vector<DroppedLine> dropped;
  if (work.conflict_base.empty()) return dropped;
  EZ_ASSIGN(const std::string base, git.commit_of(work.conflict_base));
  // If git has collected the base, any line that the result lacks may be new.
  EZ_TRY(add_dropped(git, {base.empty() ? result : base, present, result}, dropped));
  for (const EarlierRound& round : work.earlier) {
    if (round.tip.empty()) continue;
    EZ_ASSIGN(const std::string tip, git.commit_of(round.tip));
    if (!tip.empty()) EZ_TRY(add_dropped(git, {round.head, tip, result}, dropped));
  }
  return dropped;
}

std::string shown_line(const DroppedLine& line) {
  if (line.number == 0) return printable(line.path) + ": your version of the file";
  return printable(line.path) + ":" + std::to_string(line.number) + ": " +
         clipped(printable(line.text), kMaxShownLineLength);
}

}  // namespace ez::jobs
