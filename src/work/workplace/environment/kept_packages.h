// The packages of an earlier environment, for a setup that has only the project to install again.
//
// Threads: one at a time.
#pragma once

#include "environments/store.h"
#include "workplace/environment/environment_plan.h"

namespace ez::agents {

class KeptPackages {
 public:
  // Lets later setups find the environment in that folder.
  [[nodiscard]] static Status offer(const std::string& folder, const EnvironmentPlan& plan);
  // Only of a commit that the run's `base` contains, so that no task's install scripts have touched them.
  [[nodiscard]] static std::optional<KeptPackages> find(environments::EnvironmentStore& store,
                                                        const EnvironmentPlan& plan, const Git& git,
                                                        const std::string& base);

  // With the home folder, which has the caches. IO_FAILED, DISK_FULL.
  [[nodiscard]] Status copy_into(const Workspace& place, const EnvironmentPlan& plan) const;
  // Adds the inputs of the earlier setup to those of the renewal in `place`. ENVIRONMENT_FAILED: an input of
  // the earlier one has changed, other than by an edit of a file that the renewal read again or an addition
  // to a folder that it listed again.
  [[nodiscard]] Status complete(SetupInputs& inputs, const Workspace& place) const;

 private:
  KeptPackages(WorkspaceGround ground, std::string commit)
      : ground_(std::move(ground)), commit_(std::move(commit)) {}

  WorkspaceGround ground_;
  std::string commit_;
};

}  // namespace ez::agents
