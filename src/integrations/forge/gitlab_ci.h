// GitLab's pipelines and commit statuses, combined as the page of a merge request shows them.
//
// A CommitStatus::job is the API path of the job, because a fork runs its pipelines in its own project.
#pragma once

#include "forge/project.h"

namespace ez::forge {

[[nodiscard]] Result<std::vector<CommitStatus>> gitlab_statuses(Project& project, const std::string& commit);
[[nodiscard]] Result<Checks> gitlab_checks(Project& project, const PullRequest& request,
                                           const std::string& commit);

// The one that decides about that commit of the request; null: there is none.
[[nodiscard]] Result<Value> gitlab_pipeline(Project& project, std::int64_t number, const std::string& commit);

}  // namespace ez::forge
