#include "checks/run/recorded_commit.h"

#include "orchestration/goal/goal.h"

namespace ez::agents::checks {

std::string before_records(const protocol::WorkItem& item, const std::string& commit) {
  constexpr int kMaxSkippedRecords = 4;
  const Result<Git> git = Git::open(item.workspace.repository);
  std::string found = commit;
  for (int i = 0; i < kMaxSkippedRecords && git.ok(); ++i) {
    const Result<std::string> changed =
        git->text({"diff-tree", "-r", "--name-only", found + "^", found, "--"});
    if (!changed.ok() || *changed != orchestration::goals::kRequirementsPath) break;
    const Result<std::string> parent = git->text({"rev-parse", found + "^"});
    if (parent.ok()) found = *parent;
  }
  if (found == commit) return commit;
  GitCall search;
  search.arguments = {"grep", "-qF", "requirements.md", commit, "--", ":(exclude)*.md"};
  const auto named = git->run(search);
  return named.ok() && named->exit_code == 1 ? found : commit;
}

}  // namespace ez::agents::checks
