// ez bench scaling: the simulator of pools, against a model of KEDA or under faults.
#include <cmath>
#include <optional>

#include "base/json.h"
#include "cli/commands/commands.h"
#include "cli/saved_text.h"
#include "cli/text.h"
#include "fleet/simulator.h"

namespace ez::cli {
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

std::string simulated_table(const Value::List& results, bool faults) {
  std::vector<std::string> keys{"scaler",      "down_after_s", "tasks",
                                "mean_wait_s", "p95_wait_s",   "worker_hours"};
  if (faults)
    keys = {"tasks", "completed", "faults", "harmed", "needless_asks", "rightful_asks", "futile_starts"};
  std::vector<std::vector<std::string>> rows{keys};
  for (const Value& result : results) {
    rows.emplace_back();
    for (const std::string& key : keys)
      rows.back().emplace_back(result.string_or(key, to_json(*result.find(key))));
  }
  return table_text(rows);
}

Result<int> run_bench_scaling(Session& session, const Arguments& arguments) {
  fleet::Scenario scenario;
  scenario.faults = arguments.has("faults");
  EZ_ASSIGN(const std::int64_t hours, arguments.number("hours", scenario.faults ? 240 : 24, 1, 744));
  EZ_ASSIGN(const std::int64_t workers, arguments.number("workers", 100, 10, fleet::kMaxPoolWorkers));
  EZ_ASSIGN(const std::int64_t seed, arguments.number("seed", 1, 0, INT64_MAX));
  scenario.seed = static_cast<std::uint64_t>(seed);
  scenario.policy.max_workers = workers;
  fleet::Load load;
  if (arguments.has("load")) {
    EZ_ASSIGN(const GivenText file, read_given("@" + arguments.text("load"), 64 << 20));
    EZ_ASSIGN(load, fleet::read_load(file.text));
  } else {
    load = fleet::random_load(scenario.seed, hours * 3'600'000, workers * (scenario.faults ? 7 : 1) / 10);
  }
  Value::List results;
  if (scenario.faults) {
    scenario.policy.min_workers = workers;
    scenario.step_ms = 10'000;
    results.push_back(simulated_row(load, SimulatedPool(load, scenario)));
  } else {
    results = compare_with_keda(load, scenario);
  }
  session.out << (arguments.has("json") ? to_json(Value(results)) + "\n"
                                        : simulated_table(results, scenario.faults));
  return kExitOk;
}

}  // namespace

Command bench_scaling_command() {
  return {"bench scaling",
          "Simulate a pool: waiting and cost beside a model of KEDA, or healing under faults",
          "  ez bench scaling --load tasks.csv\n  ez bench scaling --faults\n",
          {{"--load", "FILE", "lines of arrival,duration in seconds (random runs)"},
           {"--faults", "", "a pool of fixed size in which things break"},
           {"--hours", "N", "of the random load (24; with --faults 240)"},
           {"--workers", "N", "at most (100)"},
           {"--seed", "N", "of load and faults (1)"},
           {"--json", "", "as JSON"}},
          {},
          false,
          run_bench_scaling};
}

}  // namespace ez::cli
