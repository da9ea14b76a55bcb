#include "workplace/steps/workspace.h"

#include <utility>

#include "workplace/job/disk_watch.h"

namespace ez::agents {

WorkspaceRequest workspace_of(const protocol::WorkItem& item, const std::string& commit) {
  WorkspaceRequest request = view_of(item, commit);
  if (item.workspace.mode != "read")
    request.mode = item.workspace.mode == "write" ? WorkspaceMode::kWrite : WorkspaceMode::kNone;
  request.base = item.workspace.base;
  request.run_branch = item.workspace.run_branch;
  request.branch = item.workspace.branch;
  request.run_head = item.workspace.run_head;
  request.run_created_ms = item.workspace.run_created_ms;
  request.of_goal = item.workspace.of_goal;
  return request;
}

WorkspaceRequest view_of(const protocol::WorkItem& item, const std::string& commit) {
  WorkspaceRequest request;
  request.mode = WorkspaceMode::kRead;
  request.run = item.run;
  request.task = item.task;
  request.attempt = item.attempt;
  request.repository = item.workspace.repository;
  request.commit = commit;
  return request;
}

Result<Workspace> create_workspace(const Job& job, const WorkspaceRequest& request,
                                   EnvironmentResponse& environment, bool quiet) {
  WorkspaceRequest of_job = request;
  of_job.cancel = &job.cancel;
  const std::string ground = environment.ground ? environment.ground->key() : "";
  const bool certain = environment.plan && environment.plan->fit == EnvironmentFit::kHolds;
  auto created = retry_on_full_disk<Workspace>(job, [&]() -> Result<Workspace> {
    // A try that fails lets go of its ground.
    if (!ground.empty() && !environment.ground)
      EZ_TRY(provide_environment(job, {of_job, certain, ground}, environment));
    return job.host.workspaces.create(of_job, std::exchange(environment.ground, std::nullopt));
  });
  if (created.ok() && !quiet) {
    for (const std::string& text : created->notes()) job.log.note(text);
  }
  return created;
}

void remove_workspace(const Job& job, Workspace workspace, const Commit* just_made) {
  if (const Status gone = job.host.workspaces.remove(std::move(workspace), just_made); !gone.ok())
    job.log.note(gone.error().to_string());
}

}  // namespace ez::agents
