// A request as the body of POST /v1/jobs, or of POST /v1/goals for a goal. Pure.
#pragma once

#include "jobs/job.h"

namespace ez::jobs {

// Without the members that describe the work. `found`: what the client has read in its repository.
[[nodiscard]] Value job_body(const Request& request, const std::string& repository, const Repository& found);

}  // namespace ez::jobs
