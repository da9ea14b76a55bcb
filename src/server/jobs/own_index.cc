#include "jobs/own_index.h"

#include <set>

#include "base/ascii.h"
#include "base/split.h"
#include "git/workspace/git_diff.h"
#include "jobs/own_git.h"

namespace ez::jobs {

Result<std::string> tree_of_index(const agents::Git& git, const std::string& index) {
  EZ_ASSIGN(const std::string tree, own_git(git.top(), {{"write-tree"}, index}));
  return std::string(strip(tree));
}

Status move_index(const agents::Git& git, const std::string& index, const std::string& from,
                  const std::string& to) {
  EZ_ASSIGN(const std::vector<agents::Change> changes, agents::diff_trees(git, from, to));
  std::string removed, added;
  for (const agents::Change& change : changes) {
    const bool is_gone = change.new_mode.empty();
    (is_gone ? removed : added) +=
        (is_gone ? "0 " + change.old_blob : change.new_mode + " " + change.new_blob) + "\t" + change.path +
        '\0';
  }
  if (!changes.empty())
    EZ_TRY(own_git(git.top(), {{"update-index", "-z", "--index-info"}, index, removed + added}));
  return {};
}

Status move_index_with_flags(const agents::Git& git, const std::string& index, const std::string& from,
                             const std::string& to) {
  EZ_ASSIGN(const std::vector<agents::Change> changes, agents::diff_trees(git, from, to));
  std::set<std::string_view> replaced;
  for (const agents::Change& change : changes) {
    if (!change.new_mode.empty()) replaced.insert(change.path);
  }
  EZ_ASSIGN(const std::string listed, own_git(git.top(), {{"ls-files", "-v", "-z"}, index}));
  std::string skipped, assumed;
  for (const std::string_view entry : split_ended<std::string_view>(listed, '\0')) {
    const std::string_view path = entry.substr(2);
    if (!replaced.contains(path)) continue;
    if (entry[0] == 'S' || entry[0] == 's') skipped.append(path).push_back('\0');
    if (entry[0] == 'h' || entry[0] == 's') assumed.append(path).push_back('\0');
  }
  EZ_TRY(move_index(git, index, from, to));
  if (!skipped.empty())
    EZ_TRY(own_git(git.top(), {{"update-index", "--skip-worktree", "-z", "--stdin"}, index, skipped}));
  if (!assumed.empty())
    EZ_TRY(own_git(git.top(), {{"update-index", "--assume-unchanged", "-z", "--stdin"}, index, assumed}));
  return {};
}

}  // namespace ez::jobs
