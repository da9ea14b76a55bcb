// GitHub's check runs and workflow runs, combined as the page of a pull request shows them.
#pragma once

#include "forge/project.h"

namespace ez::forge {

// Without commit statuses.
[[nodiscard]] Result<Checks> github_checks(Project& project, const std::string& commit);
// The log and the annotations of a CommitStatus::job of github_checks().
[[nodiscard]] Result<std::string> github_job_log(Project& project, const std::string& job);

}  // namespace ez::forge
