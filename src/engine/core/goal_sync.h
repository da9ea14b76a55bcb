// The run's side of a goal's sync steps (orchestration/goal/sync.h).
#pragma once

#include "core/goal_run.h"

namespace ez::core {

// `sources` is null for a run that was started without a look at its repository.
void follow_sources(const Context& context, const Run& run, goals::Goal& goal, Value sources);

[[nodiscard]] bool is_sync(const Run& run, std::uint32_t index);
[[nodiscard]] bool is_forced_sync(const Run& run, std::uint32_t index);
// The merge of that task is about to move the head.
void note_goal_landing(const Context& context, Run& run, std::uint32_t index, bool branch_has_commits);

// The commit of its base that the run has merged last, in the run's own repository; empty: none.
[[nodiscard]] std::string merged_base_of(const Run& run);
// {name, commit, problem}; null: the goal follows no base.
[[nodiscard]] Value goal_base_view(const Run& run);

}  // namespace ez::core
