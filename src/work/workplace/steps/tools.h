// Step: the tool chains that commands see, in the versions that the tree's files ask for.
#pragma once

#include "workplace/environment/environment_plan.h"
#include "workplace/job/job.h"

namespace ez::agents {

struct ToolsRequest {
  const Workspace& workspace;
  const EnvironmentPlan* plan;  // null: there is no prepared environment
  bool quiet;                   // the log has been told the versions before
};

struct ToolsResponse {
  std::shared_ptr<const ToolView> view;
  std::optional<Remark> remark;  // a version that was asked for is not installed
};

[[nodiscard]] ToolsResponse choose_tools(const Job& job, const ToolsRequest& request);

}  // namespace ez::agents
