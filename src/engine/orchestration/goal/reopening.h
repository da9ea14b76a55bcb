// A goal that has stopped, made ready to go on in a new run with the same steps. The result is logged, so
// these decisions are not replayed.
#pragma once

#include "orchestration/goal/goal.h"

namespace ez::orchestration::goals {

// The note of a step that was cancelled because no more work is planned.
inline constexpr std::string_view kStoppedNote = "the goal has stopped";

// False for a goal that has nothing unfinished, or whose plan would leave a new run no room.
[[nodiscard]] bool is_worth_reopening(const Goal& goal);
// Steps that the stop has cut off are open again. `starved`: the steps that failed for lack of budget.
// `has_new_wish`: it takes the place of one that could not be planned.
[[nodiscard]] Goal reopened(Goal goal, const std::vector<Index>& starved, bool has_new_wish);
// Whether a new run still has to plan it.
[[nodiscard]] bool is_left_to_plan(const Wish& wish, bool has_new_wish);

}  // namespace ez::orchestration::goals
