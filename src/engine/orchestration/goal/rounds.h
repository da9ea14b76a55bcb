// Planning rounds: when one begins, and what its plan and the approval change.
#pragma once

#include "orchestration/goal/course.h"

namespace ez::orchestration::goals {

struct TriedPlan {
  Goal goal;
  std::vector<std::string> lines;
};

Result<TriedPlan> try_plan(const Goal& goal, Index planner, const Value& edits, const Moment& moment);
void begin_round(Goal& goal, Wish* wish);
// The same for a step that exists.
void open_round(Goal& goal, Index index, Wish* wish);
// The reasons of the round are still to be answered.
void end_round_without_plan(Goal& goal);
void end_plan(Goal& goal, Index index, const Ending& ending, const Moment& moment);
void end_approval(Goal& goal, Index index, const Ending& ending, const Moment& moment);
bool needs_planner(const Goal& goal);
// Nothing runs. False: no round begins.
bool plan_on(Goal& goal);

}  // namespace ez::orchestration::goals
