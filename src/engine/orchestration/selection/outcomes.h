// Tables of who solved which task for how much, as CSV (RFC 4180): docs/agents/selection.md.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "orchestration/selection/policy.h"

namespace ez::orchestration::selection {

inline constexpr std::string_view kOutcomesHead = "instance_id,agent,resolved,cost_usd\n";

struct Outcome {
  bool solved = false;
  double cost_usd = 0;
};

struct Outcomes {
  std::vector<std::string> agents;                         // sorted
  std::vector<std::vector<std::optional<Outcome>>> tasks;  // in the order of their names; then by agent
};

// Errors of both: INVALID_ARGUMENT with the line.
[[nodiscard]] Result<Outcomes> parse_outcomes(std::string_view csv);
// The columns agent, solves and input_price_usd.
[[nodiscard]] Result<std::map<std::string, Score>> parse_first_scores(std::string_view csv);

[[nodiscard]] std::string outcome_line(std::string_view task, std::string_view agent, Outcome outcome);

}  // namespace ez::orchestration::selection
