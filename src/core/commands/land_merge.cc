#include "core/commands/command.h"

namespace ez::core {

Status apply_land_merge(Context& context, const pb::LandMerge& command) {
  const auto found = context.state.leases.find(Fence{command.fence()});
  if (found == context.state.leases.end() || !found->second.merge || found->second.cancelled)
    return Error(Code::LeaseStale, "the lease of this merge has ended");
  Run& run = *context.state.write_run(found->second.run);
  Task& task = run.tasks.write(found->second.task);
  if (task.rechecks) return Error(Code::PermissionDenied, "the lease of a final check merges nothing");
  if (context.semantics < 6) return {};  // older members of a cluster skip this command
  TaskDetail& detail = task.edit();
  detail.landing_head = command.head();
  detail.landing_branch = command.head().empty() ? "" : command.branch();
  return {};
}

}  // namespace ez::core
