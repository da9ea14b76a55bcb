// The task of `ez review` (orchestration/review_job.h). Where an attempt stops at the first failure to tell
// its author, this goes on, and each failure is a finding.
//
// Threads: it blocks; any number at once.
#pragma once

#include "worker/attempt/attempt.h"

namespace ez::agents {

// It fails only when the commit could not be judged.
[[nodiscard]] protocol::TaskResult review_commit(const AttemptRequest& request);

}  // namespace ez::agents
