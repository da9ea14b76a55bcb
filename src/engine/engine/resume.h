// Resumption: a finished run that did not succeed is taken up by a new run that keeps what was done.
#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "core/command.pb.h"
#include "core/state.h"
#include "orchestration/goal/goal.h"

namespace ez::engine {

// The StartRun command for a run that takes over every completed task of `run` (succeeded, skipped, failed
// with on_failure: continue) and starts its branch where the old one ended. With `checkpoint` (the id of a
// task with `checkpoint: true`) only what was complete when that task was, and the branch as it was then.
// Errors: WRONG_STATE (the run succeeded or is not over), TASK_NOT_FOUND (no such completed checkpoint).
[[nodiscard]] Result<core::pb::StartRun> resume_command(const core::Run& run, const std::string& checkpoint);
[[nodiscard]] std::vector<std::string> tasks_with_stopped_review(const core::Run& run);

// The StartRun command for a run that does the chosen tasks of a finished run again, whatever became of it:
// with `redo` also everything that follows them, otherwise what follows keeps its results. Its branch starts
// where the last merge that is kept left the old one: work that is done again and was merged before that
// stays in it. Errors: WRONG_STATE (a goal, or a run that was rolled back), TASK_NOT_FOUND.
[[nodiscard]] Result<core::pb::StartRun> restart_command(const core::Run& run,
                                                         const std::vector<std::string>& tasks, bool redo);

// Adds an empty one if the task has none.
core::pb::SeedTask& seed_of(core::pb::StartRun& command, const std::string& task);
void add_seed_artifacts(core::pb::SeedTask& seed, const std::vector<core::Artifact>& artifacts);

// The StartRun command for a run that takes over whatever is complete of `run`, live or not: what an import
// of a live run does.
[[nodiscard]] core::pb::StartRun continue_command(const core::Run& run);
// The same for a goal, which gets one more wish.
[[nodiscard]] core::pb::StartRun continue_command(const core::Run& run,
                                                  const orchestration::goals::Wish& wish);
// The goal of a stopped run as the next run begins with it.
[[nodiscard]] orchestration::goals::Goal reopened_goal(const core::Run& run, bool has_new_wish);

}  // namespace ez::engine
