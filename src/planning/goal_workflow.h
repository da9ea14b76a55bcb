// The workflow of a goal that a person starts without a file: `ez goal` and POST /v1/goals. Pure.
#pragma once

#include <span>

#include "models/prices.h"
#include "orchestration/agent_types/agent_types.h"
#include "planning/specs/specs.h"

namespace ez::planning {

inline constexpr std::int64_t kUsualGoalBudget = 20'000'000;  // micro-dollars
inline constexpr std::size_t kMaxGoalDescription = 256 * 1024;

struct GoalRequest {
  std::string description;  // empty: that of the files
  SpecFiles files;
  std::string planner;              // "type" or "type/model"
  std::vector<std::string> agents;  // likewise; empty: the planner's
  std::string suite;
  Value environment;  // as in a workflow; null: the repository says it
  std::int64_t budget_microusd = kUsualGoalBudget;
  std::string deadline;  // "2h"; empty: none
  bool yes = false;
  bool pull_request = false;
};

struct GoalWorkflow {
  std::string source;  // named `goal`, with the input `repo`
  std::vector<std::string> notes;
};

// Errors: INVALID_ARGUMENT, PAYLOAD_TOO_LARGE, and those of read_specs().
[[nodiscard]] Result<GoalWorkflow> goal_workflow(const GoalRequest& request);

// BUDGET_EXCEEDED when the budget would not pay for a short look at the repository and a plan.
[[nodiscard]] Status check_goal_budget(const GoalRequest& request, const orchestration::AgentTypes& types,
                                       const models::PriceTable& prices);

// The built-in agent types in the order in which one is picked when nobody names it.
[[nodiscard]] std::span<const std::string_view> usual_agents();

}  // namespace ez::planning
