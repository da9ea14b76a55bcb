// What both kinds of `ez compare` share: the agents, and the report on their results.
#pragma once

#include <chrono>
#include <map>
#include <string>
#include <vector>

#include "cli/api_port.h"

namespace ez::cli {

inline constexpr std::size_t kMaxComparedAgents = 16;
inline constexpr std::chrono::milliseconds kComparePause{200};

// INVALID_ARGUMENT.
[[nodiscard]] Status check_compared_agents(const std::vector<std::string>& agents);
// Before anything is paid for; the workers of a server that has just started are waited for. AGENT_NOT_FOUND.
[[nodiscard]] Status await_compared_agents(Api& api, std::vector<std::string> missing);

struct AgentSample {
  std::size_t solved = 0;
  std::int64_t undecided = 0;  // the agent was not to be had, or somebody cancelled the run
  std::vector<double> costs_usd, seconds;
  Value::List runs;
  std::size_t accepted = 0;  // by the visible check, where hidden tests decide
  std::size_t accepted_wrong = 0;
};
using AgentSamples = std::map<std::string, AgentSample>;

struct ComparisonReport {
  Value view;
  std::string text;
};
[[nodiscard]] ComparisonReport comparison_report(const AgentSamples& samples, bool hidden_tests);

}  // namespace ez::cli
