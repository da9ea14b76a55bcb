#include "core/acceptance_view.h"

#include <algorithm>
#include <map>
#include <numeric>

#include "base/json.h"
#include "core/goal_run.h"

namespace ez::core {
namespace {

ScenarioResult scenario_result(const Run& run, std::uint32_t task, const Value& given) {
  const auto text = [&](std::string_view name) { return std::string(given.string_or(name, "")); };
  const auto screenshot = [&](std::string_view name) {
    return std::ranges::count(run.tasks[task].get().artifacts, text(name), &Artifact::sha256) > 0 ? text(name)
                                                                                                  : "";
  };
  ScenarioResult result{task,
                        text("scenario"),
                        text("verdict"),
                        text("script"),
                        text("agent_type"),
                        given.bool_or("held_before", false),
                        screenshot("before"),
                        screenshot("after"),
                        {}};
  if (const Value* seen = given.find("observations"); seen != nullptr && seen->is_list()) {
    for (const Value& each : seen->as_list()) {
      if (each.is_string()) result.observations.push_back(each.as_string());
    }
  }
  return result;
}

// A goal's requirement may have been changed, waived or dropped since.
bool is_still_required(const Run& run, const ScenarioResult& result) {
  return !run.goal || std::ranges::any_of(run.goal->requirements, [&](const goals::Requirement& requirement) {
    return requirement.state != goals::Standing::kDropped && requirement.state != goals::Standing::kWaived &&
           requirement.check.find(result.script) != std::string::npos;
  });
}

}  // namespace

std::vector<ScenarioResult> scenario_results(const Run& run, std::vector<std::uint32_t> tasks) {
  std::erase_if(tasks, [&](std::uint32_t i) {
    return run.tasks[i].state != TaskState::kSucceeded ||
           run.tasks[i].get().evidence.find("\"acceptance\"") == std::string::npos;
  });
  std::ranges::stable_sort(tasks, {}, [&](std::uint32_t i) { return run.tasks[i].finished_ms; });
  std::vector<ScenarioResult> results;
  std::map<std::string, std::size_t> places;  // by script, since a long scenario is reported in part
  for (const std::uint32_t task : tasks) {
    const Result<Value> evidence = parse_json(run.tasks[task].get().evidence);
    const Value* list = evidence.ok() ? evidence->find("acceptance") : nullptr;
    if (list == nullptr || !list->is_list()) continue;
    for (const Value& given : list->as_list()) {
      ScenarioResult result = scenario_result(run, task, given);
      if (result.scenario.empty() || !is_still_required(run, result)) continue;
      const auto [place, is_new] =
          places.try_emplace(result.script.empty() ? result.scenario : result.script, results.size());
      if (is_new) results.emplace_back();
      results[place->second] = std::move(result);
    }
  }
  return results;
}

std::vector<ScenarioResult> scenario_results(const Run& run) {
  std::vector<std::uint32_t> all(run.tasks.size());
  std::iota(all.begin(), all.end(), 0);
  return scenario_results(run, std::move(all));
}

}  // namespace ez::core
