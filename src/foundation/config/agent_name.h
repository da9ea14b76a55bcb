// An agent as people name it: TYPE, TYPE/MODEL, TYPE/MODEL/EFFORT or TYPE//EFFORT. A model may have slashes
// of its own. Workflows and work items keep all that follows the type in `agent.model`. Pure.
#pragma once

#include <string>
#include <string_view>

namespace ez::config {

struct AgentName {
  std::string type;
  std::string model;   // empty: the type's
  std::string effort;  // likewise

  [[nodiscard]] std::string text() const;
  [[nodiscard]] std::string model_field() const;  // for `agent.model`
};

[[nodiscard]] AgentName agent_name(std::string_view text);
[[nodiscard]] AgentName agent_name(std::string_view type, std::string_view model_field);

// low, medium, high, xhigh or max.
[[nodiscard]] bool is_effort_level(std::string_view text);
// Says so if a known model is followed by a word that is no effort; otherwise empty.
[[nodiscard]] std::string effort_problem(const AgentName& agent);

}  // namespace ez::config
