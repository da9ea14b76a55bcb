// What acceptance has said of a run's scenarios, from the evidence of its tasks: for its pull request and its
// proof.
#pragma once

#include "core/run.h"

namespace ez::core {

// Workers report these texts.
struct ScenarioResult {
  std::uint32_t task = 0;
  std::string scenario;
  std::string verdict;
  std::string script;
  std::string agent_type;
  bool held_before = false;
  std::string before;  // SHA-256 of a screenshot that is an artifact of the task, or empty
  std::string after;
  std::vector<std::string> observations;
};

// Of those of `tasks` that have succeeded; of each scenario the result of the task that ended last. Of a
// goal only the scenarios that its requirements still have.
[[nodiscard]] std::vector<ScenarioResult> scenario_results(const Run& run, std::vector<std::uint32_t> tasks);
// The same of all tasks.
[[nodiscard]] std::vector<ScenarioResult> scenario_results(const Run& run);

}  // namespace ez::core
