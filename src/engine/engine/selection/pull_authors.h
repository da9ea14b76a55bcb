// The link between a task and the pull request that has its work. Pure.
#pragma once

#include "engine/selection/contest.h"

namespace ez::engine {

// Adds the task's agent and check, if an agent wrote it and its work was merged into the run's branch.
void add_author(Survey& survey, const core::Run& run, const core::Task& task, core::pb::PullRecord& pull);

// For `ez why`: how each pull request of the task's run ended, and what was learned.
[[nodiscard]] std::vector<std::string> outcome_texts(const core::Experience& experience, const core::Run& run,
                                                     const core::Task& task);

}  // namespace ez::engine
