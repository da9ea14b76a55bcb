#include "worker/steps/resolved_conflicts.h"

#include <set>

#include "base/ascii.h"
#include "base/display_text.h"
#include "base/name_list.h"
#include "base/shortened.h"
#include "base/split.h"
#include "base/value_members.h"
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
  return {{"conflict_resolved", shortened(text, protocol::kMaxRemarkBytes - 100), {}}};
}

}  // namespace ez::agents
