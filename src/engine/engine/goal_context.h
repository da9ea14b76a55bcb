// What the work items of a goal carry about its design and its finished work.
#pragma once

#include "core/state.h"
#include "orchestration/goal/goal.h"
#include "protocol/work_item.h"

namespace ez::engine {

// Sets `conversation.design`, which reviewers and resolvers inherit. Not for an explorer.
void show_design(protocol::WorkItem& item, const core::Run& run, std::uint32_t task);
// Sets `goal.design`, `goal.skeleton` and `goal.environment` for a step that writes those files.
void add_design_files(protocol::GoalWork& work, const core::Run& run, std::uint32_t task);
// What follows the description: the changes that a person has asked for since.
[[nodiscard]] std::string later_wishes_text(const orchestration::goals::Goal& goal,
                                            orchestration::goals::Role role);
// A section for the planner; empty: no task has finished.
[[nodiscard]] std::string summaries_section(const core::Run& run);

}  // namespace ez::engine
