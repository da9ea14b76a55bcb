// Lays what a plan takes from a person's checkout into the workspace of its setup.
//
// Threads: one.
#pragma once

#include "environments/borrowed.h"
#include "workplace/environment/environment_plan.h"

namespace ez::agents {

// Before the mount. One whiteout hides a whole cache at once; where the kernel refuses it, remove_hidden()
// does.
void add_whiteouts(const environments::BorrowedFolder& folder);
// `at` is the overlay, so the person's own files stay. ENVIRONMENT_FAILED.
[[nodiscard]] Status remove_hidden(const environments::BorrowedFolder& folder, const std::string& at);

// `folder`: of the environment. The setup has to run in the place that is returned; nullopt: in none, since
// nothing is borrowed or all is copied. IO_FAILED, DISK_FULL, ENVIRONMENT_FAILED.
[[nodiscard]] Result<std::optional<environments::Place>> lay_out_borrowed(const EnvironmentPlan& plan,
                                                                          const Workspace& workspace,
                                                                          const std::string& folder,
                                                                          environments::Cloning cloning);

}  // namespace ez::agents
