#include "workplace/visit.h"

#include "workplace/job/disk_watch.h"

namespace ez::agents {

VisitResponse visit_tree(const Job& job, VisitRequest request,
                         const std::function<Status(Workplace&)>& look) {
  VisitResponse response;
  if (!request.environment) {
    response.status =
        provide_environment(job, {request.tree, request.certain}, request.environment.emplace());
    if (!response.status.ok()) return response;
  }
  auto workspace = create_workspace(job, request.tree, *request.environment, request.quiet);
  if (!workspace.ok()) {
    response.status = workspace.error();
    return response;
  }
  if (const WorkspaceGround* ground = workspace->ground()) response.environment = ground->key();
  PlaceOptions options = options_for(*request.environment);
  options.mounts = std::move(request.mounts);
  options.quiet = request.quiet;
  options.defers_services = request.defers_services;
  options.is_check = request.is_check;
  Workplace place(job, *workspace, std::move(options));
  const Workplace::Prepared prepared = place.prepare();
  response.status = blame_full_disk(job, prepared.status.ok() ? look(place) : prepared.status);
  if (response.status.ok() || response.status.error().code() != Code::DiskFull)
    response.exit_code = prepared.exit_code;
  place.stop();
  remove_workspace(job, std::move(*workspace));
  return response;
}

}  // namespace ez::agents
