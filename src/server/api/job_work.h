// The change of a job: that of all its follow-ups and retries together. Reads earlier runs, and the
// repository.
#pragma once

#include "api/changes.h"
#include "jobs/work.h"

namespace ez::api {

// Of `ez do`, on a branch of its own.
[[nodiscard]] bool is_one_change(const core::Run& run);

// Its `tip` is the run's head, which may be empty. So is `base` if nothing tells where the job began.
[[nodiscard]] Result<jobs::Work> work_of_job(const Services& services, const agents::Git& git,
                                             const core::Run& run);

}  // namespace ez::api
