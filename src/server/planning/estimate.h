// What a task may cost and how long it may take, from prices (models/prices.h) and what an attempt of each
// size usually needs (usual.json). Guesses, and said to be so. Pure; integers only.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "models/prices.h"

namespace ez::planning {

struct TaskEstimate {
  std::string task;
  std::string agent;   // its type
  std::string size;    // empty for commands
  bool priced = true;  // false: the model has no price, so its cost is not in the sum
  bool reviewed = false;
  std::int64_t instances = 1;
  std::int64_t tokens = 0;  // of all instances
  std::int64_t cost_microusd = 0;
  std::int64_t minutes = 0;  // of one instance after the other dependencies; instances run side by side
};

// Fills in tokens, minutes and cost, from its agent, size and instances.
void price_task(TaskEstimate& out, const std::optional<models::Price>& price);
// What is left of a usual cost for the built-in agent in a goal with a design.
[[nodiscard]] std::int64_t cost_with_design(std::int64_t microusd);
// The least and the most that is likely.
[[nodiscard]] std::pair<std::int64_t, std::int64_t> cost_range(std::int64_t microusd);

}  // namespace ez::planning
