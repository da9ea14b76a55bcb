// The start of a follow-up (engine/follow_up.h), from what the run's repository holds now.
#pragma once

#include "api/context.h"
#include "engine/follow_up.h"

namespace ez::api {

struct FollowUpStart {
  core::pb::StartRun command;
  std::vector<std::string> notes;  // for the person: earlier work that stays out, or conflicts
};

// As engine::restart_command(), but the tasks get the message and continue their work. Reads the repository.
// `checkout`: the working tree on which a job goes on, whatever its branch; empty: the job's branch.
// Errors: WRONG_STATE, TASK_NOT_FOUND, REPOSITORY_INVALID, GIT_FAILED.
[[nodiscard]] Result<FollowUpStart> follow_up_command(const Services& services, const core::Run& run,
                                                      const std::vector<std::string>& tasks, bool redo,
                                                      const engine::FollowUp& follow_up,
                                                      const std::string& checkout = "");

// A run without agents, which merges and judges what a stopped job of `ez do --each` has done (ADR 335).
[[nodiscard]] Result<core::pb::StartRun> closing_command(const Services& services, const core::Run& run);

// The retry of a whole run. A job that was stopped goes on with its work and its conversations.
[[nodiscard]] Result<core::pb::StartRun> go_on_command(const Services& services, const core::Run& run);

}  // namespace ez::api
