#include "checks/trials/own_change.h"

#include <algorithm>

#include "checks/reading/check_text.h"
#include "checks/reading/tree_edits.h"
#include "checks/reading/word_set.h"
#include "checks/trials/concerned_tests.h"
#include "languages/syntax/line_edits.h"
#include "languages/syntax/syntax.h"
#include "workplace/environment/own_change.h"

namespace ez::agents::checks {

bool is_own_change(const Workplace& place, const WorkChanges& changes) {
  return reviews_human_work(place.item(), *place.workspace().git(), changes.base(), changes.work());
}

Result<bool> may_affect_earlier_tests(const Git& git, const WorkChanges& changes, const EditedTests& edited,
                                      const WorkFile& file) {
  if (file.role != FileRole::kTest) return true;
  if (!languages::is_program(file.path)) return !file.is_new();
  const auto is_in_file = [&](const std::string& title) { return title.starts_with(file.path + "::"); };
  if (std::ranges::none_of(changes.tests().added, is_in_file) || !changes.tests().unparsed.empty() ||
      std::ranges::count(edited.all(), file.path, &TestEdit::old_file) > 0)
    return true;
  EZ_ASSIGN(const std::string before, blob_text(git, file.old_mode, file.old_blob));
  EZ_ASSIGN(const std::string after, blob_text(git, file.new_mode, file.new_blob));
  const auto is_shared = [&](std::string_view line) { return changes_shared_state(line, after); };
  // Imports are no part of any test. They may gain names, but not lose one.
  return std::ranges::any_of(languages::line_edits(before, after), [&](const languages::LineEdit& edit) {
    return !std::ranges::includes(words_in(edit.added), words_in(edit.removed)) ||
           std::ranges::any_of(words_of(edit.added, "\n"), is_shared);
  });
}

bool removes_sources(const WorkChanges& changes) {
  return std::ranges::any_of(changes.files(), [](const WorkFile& file) {
    return file.new_mode.empty() && !file.guarded && !languages::is_prose(file.path);
  });
}

bool edits_sources(const WorkChanges& changes) {
  return std::ranges::any_of(changes.files(), [](const WorkFile& file) {
    return !file.is_new() && !file.guarded && !languages::is_prose(file.path);
  });
}

Result<FilesByName> files_with_names(const Git& git, const std::string& commit,
                                     const std::set<std::string>& names) {
  GitCall search;
  search.arguments = {"grep", "-ozwIF", "--no-line-number", "--no-column", "-f", "-", commit, "--"};
  for (const std::string& name : names) search.input += name + "\n";
  EZ_ASSIGN(const ProcessOutcome found, git.run(search));
  if (found.cut || found.stopped || found.exit_code > 1)
    return Error(Code::GitFailed, "the names of the new tests could not be searched for");
  FilesByName files;
  for (const std::string_view line : words_of(found.out, "\n")) {  // "commit:path", a zero, the name
    const std::size_t begin = line.find(':') + 1, end = line.find('\0');
    files[std::string(line.substr(end + 1))].emplace(line.substr(begin, end - begin));
  }
  return files;
}

}  // namespace ez::agents::checks
