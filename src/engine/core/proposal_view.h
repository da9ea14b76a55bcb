// The design of a goal, and what a plan that waits for approval would change, as the API shows them. Pure.
#pragma once

#include "orchestration/goal/goal.h"

namespace ez::core {

// Null: the goal has none.
[[nodiscard]] Value design_view(const orchestration::goals::Goal& goal);
// "ez" for an item of a launch, otherwise null.
[[nodiscard]] Value proposer_view(const orchestration::goals::Requirement& requirement);
// Sets `design` and `requirements` of that entry of `changes`. `planned`: the goal with its edits.
void add_proposal_view(Value& change, const orchestration::goals::Goal& goal,
                       const orchestration::goals::Goal& planned);

}  // namespace ez::core
