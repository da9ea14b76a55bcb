#include "core/commands/command.h"
#include "core/goal_sync.h"
#include "core/merges.h"

namespace ez::core {

Status apply_land_merge(Context& context, const pb::LandMerge& command) {
  const auto found = context.state.leases.find(Fence{command.fence()});
  if (found == context.state.leases.end() || !found->second.merge || found->second.cancelled)
    return Error(Code::LeaseStale, "the lease of this merge has ended");
  Run& run = *context.state.write_run(found->second.run);
  Task& task = run.tasks.write(found->second.task);
  if (task.rechecks) return Error(Code::PermissionDenied, "the lease of a final check merges nothing");
  if (context.semantics < 6) return {};  // older members of a cluster skip this command
  if (place_of(task).trial()) return Error(Code::PermissionDenied, "the lease of a trial merges nothing");
  MergeLine changes = candidate_of(context.state, found->second).own;
  if (changes.empty()) changes.push_back({run.id, found->second.task});
  for (const QueuedChange change : changes) {
    TaskDetail& detail = context.state.write_run(change.run)->tasks.write(change.task).edit();
    detail.landing_head = command.head();
    detail.landing_branch = command.head().empty() ? "" : command.branch();
  }
  if (!command.head().empty())
    note_goal_landing(context, run, found->second.task, command.branch_has_commits());
  touch_merge_queue(context, run);
  return {};
}

}  // namespace ez::core
