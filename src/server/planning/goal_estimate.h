// What the open work of a goal may cost and how long it may take: from its own finished steps, from what such
// steps took on this server, or else from the usual size of tasks and the prices (estimate.h). Pure.
#pragma once

#include <functional>
#include <map>
#include <optional>

#include "models/prices.h"
#include "orchestration/agent_types/agent_types.h"
#include "orchestration/goal/goal.h"
#include "planning/estimate.h"
#include "planning/recorded_plan.h"

namespace ez::planning {

struct StepEffort {
  std::int64_t microusd = 0;
  std::int64_t ms = 0;
};
// The mean of earlier steps like that one; nullopt: there were none.
using EffortHistory = std::function<std::optional<StepEffort>(const orchestration::goals::Step&)>;

struct StepProgress {
  StepEffort spent;
  bool is_sample = false;    // it was done in this run, from its beginning
  std::int64_t wait_ms = 0;  // until it may go on
};

struct GoalProgress {
  std::vector<StepProgress> steps;            // later steps have not begun
  std::map<std::string, std::int64_t> slots;  // of the workers, by agent type
  EffortHistory history;
};

// The API's GoalEstimate of the steps from `first` on that can run. `reviewed`: the goal has the work of its
// agents reviewed.
[[nodiscard]] Value estimate_goal(const orchestration::goals::Goal& goal, orchestration::goals::Index first,
                                  const GoalProgress& progress, const orchestration::AgentTypes& types,
                                  const models::PriceTable& prices, bool reviewed);

struct Estimate {
  std::vector<TaskEstimate> tasks;  // of the plan, and those that write its checks
  std::int64_t cost_microusd = 0;
  std::int64_t minutes = 0;        // with as many agents as can work at once
  std::int64_t minutes_alone = 0;  // one task after the other
  std::int64_t unplanned = 0;
};
// Task by task, for a goal that has not begun. A subscription is priced like the API.
[[nodiscard]] Estimate estimate_plan(const orchestration::goals::Goal& goal,
                                     const std::vector<orchestration::AgentType>& types,
                                     const models::PriceTable& prices, bool reviewed);

[[nodiscard]] Estimate estimate_plan(const RecordedPlan& plan,
                                     const std::vector<orchestration::AgentType>& types,
                                     const models::PriceTable& prices);

// Of "type" or "type/model". Nullopt: it works on a subscription, or no price is known.
[[nodiscard]] std::optional<models::Price> price_of_agent(const std::string& agent,
                                                          const orchestration::AgentTypes& types,
                                                          const models::PriceTable& prices);

}  // namespace ez::planning
