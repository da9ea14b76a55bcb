#include "engine/older_goal.h"

#include <gtest/gtest.h>

#include "base/json.h"
#include "core/command.pb.h"
#include "orchestration/goal/course.h"
#include "orchestration/goal/edits.h"
#include "orchestration/goal/reopening.h"

namespace ez::engine {
namespace {

TEST(OlderGoal, ATakeOverBecomesTheRequirementsAndTheWish) {
  namespace goals = orchestration::goals;
  goals::Goal goal;
  goal.agents = {"claude"};
  goal.planner = "claude";
  const Value edits = parsed_or_null(R"([{"edit": "add_requirement", "id": "R1", "text": "It starts."}])");
  ASSERT_TRUE(goals::apply_edits(goal, edits, {goals::Authority::kPerson, "", ""}).ok());
  goals::Wish wish;
  wish.text = "It stops too.";
  core::pb::StartRun command;
  command.set_goal(to_json(goals::whole_continuation(goal, wish)));
  command.add_seeds();
  reduce_take_over(command);
  EXPECT_EQ(command.goal(), to_json(goals::continuation(goal, wish)));
  EXPECT_EQ(command.seeds_size(), 0);
}

}  // namespace
}  // namespace ez::engine
