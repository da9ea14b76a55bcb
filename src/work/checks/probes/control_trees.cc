#include "checks/probes/control_trees.h"

#include <set>

#include "checks/hunks/program_text.h"
#include "checks/reading/check_text.h"
#include "checks/reading/tree_edits.h"
#include "git/workspace/git_diff.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxControlFiles = 200;  // that are read and written one by one

}  // namespace

std::string with_syntax_errors(const std::string& text) {
  // At both ends: a shell never reads past `exit`, and PHP prints what precedes its tag.
  const std::string error = "\n)]} broken on purpose by ez\n";
  return error + text + error;
}

std::string with_comments(const std::string& path, const std::string& text, const std::string& other) {
  const ProgramText plain(path, text);
  if (!plain.problem().empty()) return text + "\n";
  const std::vector<std::string_view> lines = lines_of(text);
  const std::set<std::string_view> present(lines.begin(), lines.end());
  for (const char* mark : {"// | ", "# | "}) {
    std::string longer = text + "\n";
    for (const std::string_view line : lines_of(other)) {
      if (!present.contains(line)) longer.append(mark).append(line.substr(0, line.find('\r'))) += " |\n";
    }
    const ProgramText read(path, longer);
    if (read.problem().empty() && read.meaning({0, read.size()}) == plain.meaning({0, plain.size()}))
      return longer;
  }
  return text + "\n";
}

Result<std::string> ControlTrees::commented(const std::string& more) const {
  EZ_ASSIGN(const std::vector<Change> changes, diff_trees(git, other, commit));
  std::string entries;
  std::size_t read = 0;
  for (const Change& file : changes) {
    if (!is_file_mode(file.new_mode) || paths.role_of(file.path) != FileRole::kSource) continue;
    if (++read > kMaxControlFiles) break;
    EZ_ASSIGN(const std::string text, blob_text(git, file.new_mode, file.new_blob));
    if (text == file.new_blob || languages::syntax_of(file.path, text) == nullptr) continue;
    EZ_ASSIGN(const std::string counterpart, blob_text(git, file.old_mode, file.old_blob));
    EZ_ASSIGN(const std::string blob,
              stored_blob(git, with_comments(file.path, text, counterpart + "\n" + more)));
    entries += index_entry(commit, file.new_mode, blob, file.path);
  }
  // It has the history of the other side, so git tells a probe nothing.
  return edited_commit(git, commit, other, std::move(entries));
}

Result<std::string> ControlTrees::broken(std::string_view script, bool all) const {
  EZ_ASSIGN(const std::vector<Change> changes, diff_trees(git, other, commit));
  std::set<std::string> changed;
  for (const Change& file : changes) changed.insert(file.path);
  EZ_ASSIGN(const std::string empty_tree, git.text({"hash-object", "-t", "tree", "/dev/null"}));
  EZ_ASSIGN(const std::vector<Change> files, diff_trees(git, empty_tree, commit));
  EZ_ASSIGN(const std::string only_errors, stored_blob(git, with_syntax_errors("")));
  std::string entries;
  std::size_t read = 0;
  for (const Change& file : files) {
    const bool is_program = languages::is_program(file.path) || file.new_mode == kProgramMode;
    const bool keeps_text = changed.contains(file.path) || (is_program && contains(script, file.path));
    if (!keeps_text && !(all && is_program)) continue;
    if (!is_file_mode(file.new_mode) || languages::is_prose(file.path) ||
        paths.role_of(file.path) != FileRole::kSource)
      continue;
    std::string blob = only_errors;
    if (keeps_text && ++read <= kMaxControlFiles) {
      EZ_ASSIGN(const std::string text, blob_text(git, file.new_mode, file.new_blob));
      EZ_ASSIGN(blob, stored_blob(git, with_syntax_errors(text)));
    }
    entries += index_entry(commit, file.new_mode, blob, file.path);
  }
  return edited_commit(git, commit, commit, std::move(entries));
}

}  // namespace ez::agents::checks
