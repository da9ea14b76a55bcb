#include "worker/steps/resolved_conflicts.h"

#include <algorithm>
#include <set>

#include "base/ascii.h"
#include "base/display_text.h"
#include "base/name_list.h"
#include "base/shortened.h"
#include "base/split.h"
#include "base/value_members.h"
#include "checks/plan/request.h"
#include "git/workspace/git_diff.h"
#include "git/workspace/merge_problem.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxQuotedLostLine = 80;

// Empty where there is none.
std::string text_in_tree(const Git& git, const std::string& tree, const std::string& path) {
  GitCall call;
  call.arguments = {"cat-file", "blob", tree + ":" + path};
  const auto read = git.run(call);
  return read.ok() && read->exit_code == 0 ? read->out : "";
}

// Those that `original` has added to the file, and that the result lacks.
std::vector<std::string> lost_lines(const Git& git, const std::string& original, const std::string& tree,
                                    const std::string& path) {
  std::set<std::string> known;
  for (const std::string& version : {original + "^", tree}) {
    for (const std::string& line : split_ended(text_in_tree(git, version, path), '\n'))
      known.emplace(strip(line));
  }
  std::vector<std::string> lost;
  for (const std::string& line : split_ended(text_in_tree(git, original, path), '\n')) {
    if (!strip(line).empty() && known.emplace(strip(line)).second) lost.emplace_back(strip(line));
  }
  return lost;
}

// Of an agent that was told to change nothing else.
std::vector<std::string> changed_besides(const Git& git, const Value& follow_up, const std::string& tree) {
  if (!checks::only_resolves(follow_up)) return {};
  const std::vector<std::string> conflicts = texts_at(follow_up, "conflicts");
  const auto changes = diff_trees(git, std::string(follow_up.string_or("commit", "")), tree);
  if (!changes.ok()) return {"files that ez cannot list"};
  std::vector<std::string> paths;
  for (const Change& change : *changes) {
    if (std::ranges::count(conflicts, change.path) == 0) paths.push_back(change.path);
  }
  return paths;
}

}  // namespace

Status refuse_conflict_markers(const Workspace& workspace, const Value& follow_up) {
  for (const std::string& path : texts_at(follow_up, "conflicts")) {
    const auto file = open_beneath(workspace.tree(), path);
    const auto text = file.ok() ? read_all(file->get(), kMaxSettledBytes) : Result<std::string>(file.error());
    if (!text.ok()) continue;
    const std::string own = text_in_tree(*workspace.git(), workspace.start(), path);
    if (const std::size_t line = marker_line(*text, {own}); line != 0)
      return Error(Code::VerifyFailed,
                   "a conflict marker is left in " + path + ", line " + std::to_string(line));
  }
  return {};
}

std::vector<Remark> remarks_on_conflicts(const Git& git, const Value& follow_up, const std::string& tree) {
  const std::vector<std::string> paths = texts_at(follow_up, "conflicts");
  const std::string original(follow_up.string_or("original", ""));
  if (paths.empty() || !is_object_id(original)) return {};
  std::vector<std::string> lacking;
  for (const std::string& path : paths) {
    const std::vector<std::string> lost = lost_lines(git, original, tree, path);
    if (lost.empty()) continue;
    lacking.push_back(path + " (`" + clipped(printable(lost[0]), kMaxQuotedLostLine) + "`" +
                      (lost.size() > 1 ? " and " + std::to_string(lost.size() - 1) + " more" : "") + ")");
  }
  std::string text = "the agent resolved a conflict with your code in " + name_list(paths);
  if (!lacking.empty())
    text += "; lines of its earlier work are changed or dropped in " + join_texts(lacking, ", ");
  std::vector<Remark> remarks{{"conflict_resolved", shortened(text, protocol::kMaxRemarkBytes - 100), {}}};
  if (const std::vector<std::string> others = changed_besides(git, follow_up, tree); !others.empty()) {
    remarks.push_back({"beyond_conflict",
                       shortened("it has also changed " + name_list(others), protocol::kMaxRemarkBytes - 100),
                       {}});
  }
  return remarks;
}

}  // namespace ez::agents
