#include "core/goal_view.h"

#include <gtest/gtest.h>

#include "core/goal_run.h"

namespace ez::core {
namespace {

bool is_met_after_budget_stop_and_cancel(const Value& verdict) {
  const auto goal = std::make_shared<goals::Goal>();
  goal->samples = true;
  goal->stop = goals::Stop::kBudget;
  goal->requirements.emplace_back().state = goals::Standing::kHolds;
  goal->requirements.back().verdict = verdict;
  Run run;
  run.goal = goal;
  run.head = "new";
  run.state = RunState::kCancelled;
  close_goal(run);
  return goal_counts(run).bool_or("met", false);
}

TEST(GoalView, AStoppedGoalIsMetOnlyAfterItsLastChecks) {
  EXPECT_TRUE(is_met_after_budget_stop_and_cancel(Value::Map{{"commit", "new"}, {"passed", true}}));
  EXPECT_FALSE(is_met_after_budget_stop_and_cancel(Value::Map{{"commit", "old"}, {"passed", true}}));
  EXPECT_FALSE(
      is_met_after_budget_stop_and_cancel(Value::Map{{"commit", "new"}, {"passed", true}, {"shared", true}}));
}

}  // namespace
}  // namespace ez::core
