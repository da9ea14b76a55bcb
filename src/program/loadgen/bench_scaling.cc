#include "loadgen/bench_scaling.h"

#include <cmath>
#include <optional>

#include "fleet/simulator.h"

namespace ez::loadgen {
namespace {

struct SimulatedPool {
  SimulatedPool(const fleet::Load& load, const fleet::Scenario& played)
      : scenario(played), result(fleet::simulate(load, played)) {}

  fleet::Scenario scenario;
  fleet::SimulationResult result;
};

Value simulated_row(const fleet::Load& load, const SimulatedPool& pool) {
  const fleet::Scenario& scenario = pool.scenario;
  const fleet::SimulationResult& result = pool.result;
  const auto tenths = [](double number) { return std::round(number * 10) / 10; };
  return Value::Map{{"scaler", scenario.keda ? "keda-model" : "ez"},
                    {"down_after_s", scenario.policy.down_after_ms / 1000},
                    {"tasks", std::int64_t{std::ssize(load)}},
                    {"completed", result.completed},
                    {"mean_wait_s", tenths(result.mean_wait_s)},
                    {"p95_wait_s", tenths(result.p95_wait_s)},
                    {"worker_hours", tenths(result.worker_hours)},
                    {"faults", result.faults},
                    {"harmed", result.harmed},
                    {"needless_asks", result.needless_asks},
                    {"rightful_asks", result.rightful_asks},
                    {"futile_starts", result.futile_starts}};
}

// ez with about the longest hold that costs no more than `budget`, or else with the shortest.
SimulatedPool at_equal_cost(const fleet::Load& load, fleet::Scenario scenario, const SimulatedPool& budget) {
  constexpr double kNearEnough = 0.997;
  const double hours = budget.result.worker_hours;
  std::optional<SimulatedPool> best;
  std::int64_t low_s = 1, high_s = 2 * budget.scenario.policy.down_after_ms / 1000;
  while (low_s <= high_s) {
    const std::int64_t hold_s = (low_s + high_s) / 2;
    scenario.policy.down_after_ms = hold_s * 1000;
    const SimulatedPool tried(load, scenario);
    const bool affordable = tried.result.worker_hours <= hours;
    if (affordable || hold_s == 1) best = tried;
    if (affordable && tried.result.worker_hours >= hours * kNearEnough) break;
    if (affordable) {
      low_s = hold_s + 1;
    } else {
      high_s = hold_s - 1;
    }
  }
  return *best;
}

}  // namespace

Value simulate_pool(const fleet::Load& load, const fleet::Scenario& scenario) {
  return simulated_row(load, SimulatedPool(load, scenario));
}

Value::List compare_with_keda(const fleet::Load& load, const fleet::Scenario& scenario) {
  Value::List rows;
  for (const std::int64_t down_after_ms : {300'000, 60'000, 15'000}) {
    fleet::Scenario theirs = scenario;
    theirs.keda = true;
    theirs.policy.down_after_ms = down_after_ms;
    theirs.policy.target_queue_depth = 1;
    const SimulatedPool keda(load, theirs);
    rows.push_back(simulated_row(load, at_equal_cost(load, scenario, keda)));
    rows.push_back(simulated_row(load, keda));
  }
  return rows;
}

}  // namespace ez::loadgen
