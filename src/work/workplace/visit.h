// A workplace that exists for one look at a commit, and of which nothing is kept.
#pragma once

#include <functional>

#include "workplace/steps/workspace.h"
#include "workplace/workplace.h"

namespace ez::agents {

struct VisitRequest {
  WorkspaceRequest tree;
  bool certain = false;                                 // as in EnvironmentRequest
  std::optional<EnvironmentResponse> environment = {};  // where the caller has run that step itself
  std::vector<SandboxMount> mounts = {};
  bool quiet = false;  // as in PlaceOptions, like the next two
  bool defers_services = false;
  bool is_check = false;
};

struct VisitResponse {
  Status status;                          // of the step that failed, or of `look`
  std::optional<std::int64_t> exit_code;  // of a start script that failed
  std::string environment;                // its key; empty: none
};

// Environment, workspace, Workplace::prepare(), `look`; then the workspace is removed.
[[nodiscard]] VisitResponse visit_tree(const Job& job, VisitRequest request,
                                       const std::function<Status(Workplace&)>& look);

}  // namespace ez::agents
