// The workflow of a goal that a person starts without a file: `ez goal` and POST /v1/goals. Pure.
#pragma once

#include "config/usual_budget.h"
#include "models/prices.h"
#include "orchestration/agent_types/agent_types.h"
#include "planning/specs/specs.h"
#include "project/project.h"

namespace ez::planning {

inline constexpr std::int64_t kWorkersComeWithinMs = 5'000;  // of a server's start
inline constexpr std::size_t kMaxGoalDescription = 256 * 1024;

struct GoalRequest {
  std::string description;  // empty: that of the files
  SpecFiles files;
  std::string planner;              // "type" or "type/model"
  std::vector<std::string> agents;  // likewise; empty: the planner's
  std::string suite;
  Value environment;  // as in a workflow; null: the repository says it
  std::int64_t budget_microusd = config::kUsualBudgetMicrousd;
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

// The order in which an agent type is picked when nobody names one: the person's own, then the built-in ones.
[[nodiscard]] std::vector<std::string> preferred_agents(const orchestration::AgentTypes& types);

// For GoalRequest::environment.
[[nodiscard]] Value environment_of(const Project& project);

}  // namespace ez::planning
