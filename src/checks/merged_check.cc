#include "checks/merged_check.h"

namespace ez::agents::checks {

MergedCheck check_merged(const Job& job, const std::string& commit, const std::string& script) {
  WorkspaceRequest tree =
      workspace_of(job.item, commit);  // with the run's branch, which tells what has landed
  tree.mode = WorkspaceMode::kRead;
  CheckCommand command{script};
  command.reuse = Reuse::kPassed;
  MergedCheck check;
  check.run = check_tree(job, {std::move(tree)}, command, [&](Workplace& place) {
    bool repeated = false;
    CheckRun run = run_check_with_outputs(place, script, commit, repeated);
    if (run.passed()) WorkspaceManager::keep_ignored(place.workspace(), commit, true);
    return run;
  });
  check.took = check.run.process.duration;
  check.cached = check.run.cached;
  check.provisional = check.run.provisional;
  return check;
}

}  // namespace ez::agents::checks
