// The policy on a table of outcomes. It sees verdicts and costs of the attempts that it makes, never the
// truth about a task that it plays. The same options give the same figures.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "orchestration/selection/outcomes.h"

namespace ez::orchestration::selection {

struct ReplayOptions {
  std::vector<std::size_t> agents;  // places in Outcomes::agents
  // By agent of the table. Empty: each half of the tasks starts with shares and costs of the other half.
  std::vector<Score> first_scores;
  Trust check;
  double worth_usd = kDefaultWorthUsd;
  double budget_usd = kUnlimited;  // for all tasks of one order
  std::size_t tasks = 0;           // of each order; 1 to all
  std::uint64_t seed = 1;          // of the first order
  std::uint64_t orders = 20;
};

// Of accepted results, and for one task.
struct ReplayFigures {
  double right_percent = 0;
  double wrong_percent = 0;
  double cost_usd = 0;
};

[[nodiscard]] ReplayFigures replay_policy(const Outcomes& table, const ReplayOptions& options);
// One attempt at each task for which the table has its outcome.
[[nodiscard]] ReplayFigures replay_agent(const Outcomes& table, const ReplayOptions& options,
                                         std::size_t agent);

}  // namespace ez::orchestration::selection
