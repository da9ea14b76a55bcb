#include "checks/trials/review_facts.h"

#include <algorithm>

#include "base/display_text.h"
#include "checks/plan/commit_files.h"
#include "checks/reading/check_text.h"
#include "checks/reading/tree_edits.h"
#include "checks/results/test_comparison.h"
#include "checks/trials/causes.h"
#include "checks/trials/changed_lines.h"
#include "languages/ecosystem.h"
#include "languages/syntax/signatures.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxComparedFiles = 100;
constexpr std::size_t kMaxSearchedSignatures = 30;
constexpr std::size_t kMaxSignatureText = 120;

bool is_library(const Git& git, const std::string& commit) {
  const Result<languages::FileTree> top = files_in_commit(git, commit);
  return top.ok() && std::ranges::any_of(languages::all_ecosystems(), [&](const languages::Ecosystem& one) {
           return one.is_library != nullptr && one.is_library(*top);
         });
}

bool has_word(const Git& git, const std::string& commit, const std::string& word,
              const std::vector<std::string>& paths) {
  GitCall search;
  search.arguments = {"grep", "-qwIF", "-e", word, commit, "--"};
  search.arguments.insert(search.arguments.end(), paths.begin(), paths.end());
  const Result<ProcessOutcome> found = git.run(search);
  return !found.ok() || found->exit_code != 1;
}

bool reaches_callers(const Git& git, const WorkChanges& changes, const std::string& path,
                     const languages::BrokenSignature& broken) {
  const bool is_entry = file_stem(path) == "index" && std::ranges::count(path, '/') <= 1;
  const std::string exported = broken.name.substr(0, broken.name.find('.'));
  if (broken.needs_entry && !is_entry &&
      !has_word(git, changes.base(), exported, {":(glob)index.*", ":(glob)*/index.*"}))
    return false;
  // It may have moved, or be inherited now.
  const std::string extension = path.substr(std::min(path.rfind('.'), path.size()));
  return !broken.after.empty() || !has_word(git, changes.work(), broken.bare_name, {"*" + extension});
}

Finding signature_finding(const WorkChanges& changes, const std::string& path,
                          const languages::BrokenSignature& broken) {
  const std::string was = broken.name + clipped(broken.before, kMaxSignatureText);
  const std::int64_t line = broken.after.empty() ? changes.first_changed_line(path) : broken.line;
  return {"signature_changed",
          verdict::Severity::kWarning,
          "",
          broken.after.empty() ? "the public " + was + " is gone"
                               : "the public " + was + " is now " + broken.name +
                                     clipped(broken.after, kMaxSignatureText) + ": " + broken.effect,
          {{path, line, line}}};
}

}  // namespace

std::vector<Finding> tests_that_pass_before(const Git& git, const WorkChanges& changes,
                                            const JudgedWork& judged) {
  const std::optional<CheckRun>& without = judged.without_work;
  if (judged.failure || !without || !without->passed() || !without->tests) return {};
  std::vector<std::string> added = changes.tests().added;
  const TestList passed = without->tests->with(TestOutcome::kPassed);
  std::erase_if(added, [&](const std::string& title) {
    return std::ranges::none_of(passed,
                                [&](const TestResult& test) { return is_among_titles({title}, test); });
  });
  if (added.empty() || added.size() < changes.tests().added.size()) return {};
  const Result<WatchedLines> lines = changed_code_lines(git, changes);
  const std::vector<std::string> fixed = changes.paths(
      [&](const WorkFile& file) { return !file.is_new() && lines.ok() && lines->contains(file.path); });
  if (fixed.empty()) return {};
  const std::string file = added.front().substr(0, added.front().find("::"));
  const std::int64_t line = changes.first_changed_line(file);
  Finding finding{"test_passes_before",
                  verdict::Severity::kWarning,
                  "",
                  "the new " + name_list(added) + (added.size() == 1 ? " also passes" : " also pass") +
                      " without the change to " + name_list(fixed) +
                      ", so no test shows what that change does",
                  {{file, line, line}}};
  if (added.size() <= verdict::kMaxFindingPlaces) finding.tests = added;
  return {finding};
}

std::vector<Finding> changed_signatures(const Git& git, const WorkChanges& changes) {
  std::vector<Finding> changed, gone;
  std::size_t compared = 0, searched = 0;
  for (const WorkFile& file : changes.files()) {
    if (file.role != FileRole::kSource || file.is_new() || !languages::is_program(file.path)) continue;
    if (++compared > kMaxComparedFiles) break;
    const auto before = blob_text(git, file.old_mode, file.old_blob),
               after = blob_text(git, file.new_mode, file.new_blob);
    if (!before.ok() || !after.ok()) continue;
    for (const languages::BrokenSignature& broken :
         languages::broken_signatures(file.path, *before, *after)) {
      if (++searched <= kMaxSearchedSignatures && reaches_callers(git, changes, file.path, broken))
        (broken.after.empty() ? gone : changed).push_back(signature_finding(changes, file.path, broken));
    }
  }
  changed.insert(changed.end(), gone.begin(), gone.end());
  if (changed.empty() || !is_library(git, changes.base())) return {};
  const std::string more =
      changed.size() == 1 ? "" : "; " + std::to_string(changed.size() - 1) + " more changed";
  return {one_finding_of(changed, changed.front().text + more)};
}

}  // namespace ez::agents::checks
