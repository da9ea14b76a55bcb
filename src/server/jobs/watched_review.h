// The job of `ez review` as a workflow that a trigger starts for each head of a pull request. Pure.
#pragma once

#include "jobs/job.h"

namespace ez::jobs {

// The `work` of the request does not count. Errors: those of make_job().
[[nodiscard]] Result<Job> watched_review_job(Request request, const Repository& repository,
                                             const std::string& name);
// The `inputs` of its trigger.
[[nodiscard]] Value watched_review_inputs();

}  // namespace ez::jobs
