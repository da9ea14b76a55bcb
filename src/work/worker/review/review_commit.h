// The task that judges a change which exists already: for a review (orchestration/review_job.h), a push to a
// job's pull request, or an apply (ADR 305). There is no author to tell, so each failure is a finding.
//
// Threads: it blocks; any number at once.
#pragma once

#include "worker/attempt/attempt.h"

namespace ez::agents {

// It fails when the commit could not be judged. An apply also fails, with VERIFY_FAILED, when it may not
// land.
[[nodiscard]] protocol::TaskResult review_commit(const AttemptRequest& request);

}  // namespace ez::agents
