// Step: the prepared environment for a workspace that is about to be created.
#pragma once

#include "workplace/environment/environment_plan.h"
#include "workplace/job/job.h"

namespace ez::agents {

struct EnvironmentRequest {
  WorkspaceRequest& tree;      // gets the opened repository, and the commit that the environment is for
  bool certain = false;        // only an environment that is known to hold for that commit will do
  std::string preferred = {};  // the key of one that is taken if it serves
};

struct EnvironmentResponse {
  std::optional<WorkspaceGround> ground;        // nullopt: the workspace needs none
  std::shared_ptr<const EnvironmentPlan> plan;  // null without a ground
  std::string failure;                          // why a setup that was guessed gave no environment
  bool tree_breaks_setup = false;               // the same setup has worked on another tree, and fails here
};

// The errors of Environments::of(). For a merge, a tree that breaks the setup is VERIFY_FAILED.
[[nodiscard]] Status provide_environment(const Job& job, const EnvironmentRequest& request,
                                         EnvironmentResponse& response);

}  // namespace ez::agents
