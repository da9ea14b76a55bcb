// ez bench scaling: the simulator of pools, against a model of KEDA or under faults.
#include "loadgen/bench_scaling.h"
#include "base/json.h"
#include "cli/commands/commands.h"
#include "cli/saved_text.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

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
    results.push_back(loadgen::simulate_pool(load, scenario));
  } else {
    results = loadgen::compare_with_keda(load, scenario);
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
