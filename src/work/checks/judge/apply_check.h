// The task of `ez apply`: the judgement of a person's branch and its merge with checked work.
#pragma once

#include "workplace/job/job.h"

namespace ez::agents::checks {

// Succeeded, or VERIFY_FAILED and what else may end a command.
[[nodiscard]] protocol::TaskResult check_apply(const Job& job);

}  // namespace ez::agents::checks
