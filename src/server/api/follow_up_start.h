// The start of a follow-up (engine/follow_up.h), from what the run's repository holds now.
#pragma once

#include "api/context.h"
#include "engine/follow_up.h"

namespace ez::api {

// As engine::restart_command(), but the tasks get the message and continue their work. Reads the repository.
// Errors: WRONG_STATE, TASK_NOT_FOUND, REPOSITORY_INVALID, GIT_FAILED.
[[nodiscard]] Result<core::pb::StartRun> follow_up_command(const Services& services, const core::Run& run,
                                                           const std::vector<std::string>& tasks, bool redo,
                                                           const engine::FollowUp& follow_up);

}  // namespace ez::api
