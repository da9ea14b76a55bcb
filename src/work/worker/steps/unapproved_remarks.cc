#include "worker/steps/unapproved_remarks.h"

#include "base/display_text.h"
#include "base/json.h"
#include "base/name_list.h"
#include "base/shortened.h"
#include "base/value_members.h"
#include "git/workspace/git_diff.h"
#include "orchestration/goal/unapproved.h"

namespace ez::agents {
namespace {

Remark bounded_remark(const char* kind, const std::string& text, std::vector<std::string> files) {
  files.resize(std::min(files.size(), protocol::kMaxRemarkFiles));
  return {kind, shortened(printable(text), protocol::kMaxRemarkBytes - 100), std::move(files)};
}

Value access_entries(const Git& git, std::string_view mode, const std::string& blob) {
  if (!is_file_mode(mode)) return {};
  const Result<std::string> text = git.text({"cat-file", "blob", blob});
  return text.ok() ? parsed_or_null(*text) : Value();
}

}  // namespace

std::optional<Remark> remark_on_added_access(const Git& git, const std::string& before,
                                             const std::string& after) {
  const std::string folder = "tests/access/added/";
  const auto changes = diff_trees(git, before, after);
  if (!changes.ok()) return std::nullopt;
  std::vector<std::string> rules, files;
  for (const Change& change : *changes) {
    if (!(change.path + "/").starts_with(folder) || change.new_mode.empty()) continue;
    files.push_back(change.path);
    const Value now = files.size() > protocol::kMaxRemarkFiles
                          ? Value()
                          : access_entries(git, change.new_mode, change.new_blob);
    if (!now.is_map()) {
      rules.push_back(change.path);
      continue;
    }
    const Value earlier = access_entries(git, change.old_mode, change.old_blob);
    for (const auto& [route, entry] : now.as_map()) {
      if (entry != member_at(earlier, route))
        rules.push_back(route + " (" + std::string(entry.string_or("who", "?")) + ")");
    }
  }
  if (rules.empty()) return std::nullopt;
  return bounded_remark(orchestration::goals::kAddedAccessRemark,
                        "added access rules in " + folder + ": " + name_list(rules), std::move(files));
}

std::optional<Remark> remark_on_fixtures(const std::vector<std::string>& changed) {
  if (changed.empty()) return std::nullopt;
  return bounded_remark(orchestration::goals::kChangedFixturesRemark,
                        "changed existing fixtures or test settings: " + name_list(changed), changed);
}

}  // namespace ez::agents
