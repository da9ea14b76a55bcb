// Step: the workspace, on the environment of the step before.
#pragma once

#include "workplace/steps/environment.h"

namespace ez::agents {

// The workspace that the item names. `commit`: what an item that only reads looks at, in place of the run's
// branch.
[[nodiscard]] WorkspaceRequest workspace_of(const protocol::WorkItem& item, const std::string& commit = "");
// A workspace for reading that commit of the item's repository, unrelated to the run's branch.
[[nodiscard]] WorkspaceRequest view_of(const protocol::WorkItem& item, const std::string& commit);

// Takes the ground out of `environment`. The log is told what the tree lacks, unless `quiet`.
[[nodiscard]] Result<Workspace> create_workspace(const Job& job, const WorkspaceRequest& request,
                                                 EnvironmentResponse& environment, bool quiet = false);
// A failure is only logged: the next worker that starts here clears what is left.
void remove_workspace(const Job& job, Workspace workspace, const Commit* just_made = nullptr);

}  // namespace ez::agents
