#include "checks/merged_check.h"

#include "checks/excuses.h"

namespace ez::agents::checks {

MergedCheck check_merged(const Job& job, const std::string& commit, const std::string& before,
                         const std::string& script) {
  const CheckOnCommit run_on = [&](const std::string& at, const CheckCommand& what) {
    WorkspaceRequest tree = workspace_of(job.item, at);  // with the run's branch, which tells what has landed
    tree.mode = WorkspaceMode::kRead;
    if (at != commit || !what.only.empty()) return check_tree(job, {std::move(tree)}, what);
    return check_tree(job, {std::move(tree)}, what, [&](Workplace& place) {
      bool repeated = job.item.goal.bool_or("final_tree", false);  // then it gets no outputs
      CheckRun run = run_check_with_outputs(place, what, commit, repeated);
      if (run.passed()) WorkspaceManager::keep_ignored(place.workspace(), commit, true);
      return run;
    });
  };
  CheckCommand command{script};
  command.reuse = Reuse::kPassed;
  MergedCheck check;
  check.run = check_as_agreed(job, command, commit, before, !before.empty(), run_on);
  check.took = check.run.process.duration;
  check.cached = check.run.cached;
  check.provisional = check.run.provisional;
  return check;
}

}  // namespace ez::agents::checks
