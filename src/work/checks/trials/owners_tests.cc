#include "checks/trials/owners_tests.h"

#include <algorithm>

#include "base/split.h"
#include "checks/reading/tree_edits.h"
#include "orchestration/goal/goal.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxOwnersCommits = 20;  // of one file; with more it is theirs

// A squashed goal has lost its trailers, but brings the fingerprints of its requirements.
Result<std::vector<std::string>> owners_commits(const Git& git, const std::string& base,
                                                const std::string& path) {
  EZ_ASSIGN(const std::string listed, git.text({"--literal-pathspecs", "rev-list", "--no-merges",
                                                "--invert-grep", "--grep=^Ez-Task: ", base, "--", path}));
  if (listed.empty()) return std::vector<std::string>();
  EZ_ASSIGN(const std::string squashed, git.text({"log", "--format=%H", "-G^- Fingerprint: ", base, "--",
                                                  std::string(orchestration::goals::kRequirementsPath)}));
  std::vector<std::string> commits = split_between(listed, '\n');
  std::erase_if(commits,
                [&](const std::string& commit) { return squashed.find(commit) != std::string::npos; });
  return commits;
}

}  // namespace

Result<bool> edits_owners_tests(const Git& git, const ProtectedPaths& paths, const std::string& base,
                                const WorkFile& file, const std::vector<TestEdit>& edits) {
  if (file.is_new()) return false;
  EZ_ASSIGN(const std::vector<std::string> commits, owners_commits(git, base, file.path));
  if (commits.empty()) return false;
  EZ_ASSIGN(const std::string text, blob_text(git, file.old_mode, file.old_blob));
  const TestOutline outline = outline_of(file.path, text, TestHost::kTestFile, false);
  const auto has_edit = [&](const auto& is_wanted) {
    return std::ranges::any_of(
        edits, [&](const TestEdit& edit) { return edit.old_file == file.path && is_wanted(edit); });
  };
  // Factories and access rules have to follow the schema, whoever wrote them.
  if (std::ranges::count(outline.cases, TestKind::kCase, &TestCase::kind) == 0)
    return file.path.ends_with(".sh") || file.old_mode == kProgramMode ||
           has_edit([](const TestEdit& edit) { return edit.kind != TestEdit::Kind::kHelper; });
  if (commits.size() > kMaxOwnersCommits) return true;
  for (const std::string& commit : commits) {
    if (!git.text({"cat-file", "-e", commit + "^:" + file.path}).ok()) return true;
    EZ_ASSIGN(const std::string parent, git.text({"rev-parse", commit + "^"}));
    EZ_ASSIGN(const WorkChanges theirs, WorkChanges::read(git, paths, parent, commit));
    std::set<std::string> titles(theirs.tests().added.begin(), theirs.tests().added.end());
    for (const TestEdit& edit : theirs.test_edits()) titles.insert(edit.title);
    if (has_edit([&](const TestEdit& edit) { return titles.contains(edit.title); })) return true;
  }
  return false;
}

}  // namespace ez::agents::checks
