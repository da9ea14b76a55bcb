// Lays what a plan takes from a person's checkout into the workspace of its setup.
//
// Threads: one.
#pragma once

#include "workplace/environment/environment_plan.h"

namespace ez::agents {

// `folder`: of the environment. The setup has to run in the place that is returned; nullopt: in none, since
// nothing is borrowed or all is copied. IO_FAILED, DISK_FULL, ENVIRONMENT_FAILED.
[[nodiscard]] Result<std::optional<environments::Place>> lay_out_borrowed(const EnvironmentPlan& plan,
                                                                          const Workspace& workspace,
                                                                          const std::string& folder,
                                                                          environments::Cloning cloning);

}  // namespace ez::agents
