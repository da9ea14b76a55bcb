// The checks of a task's requirements have to fail on the tree where the task starts. That they failed on an
// earlier tree may only mean that there was no product yet.
//
// Threads: any number at once.
#pragma once

#include <optional>

#include "protocol/task_result.h"
#include "workplace/job/job.h"

namespace ez::agents {

// The result of an attempt that must not begin; nullopt: it may, or it is of no goal.
[[nodiscard]] std::optional<protocol::TaskResult> refuse_passing_checks(const Job& job);

// Likewise for the first agents of a goal, if the project has tests that cannot work here
// (checks/run/baseline.h).
[[nodiscard]] std::optional<protocol::TaskResult> refuse_without_check(const Job& job);

}  // namespace ez::agents
