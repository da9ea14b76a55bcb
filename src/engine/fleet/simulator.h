// A pool under a load and under faults. Advisor and Keeper are the real ones; workers, tasks and leases are
// played. A seed repeats exactly.
#pragma once

#include "fleet/load.h"
#include "fleet/scaling.h"

namespace ez::fleet {

struct Scenario {
  ScalePolicy policy;
  bool keda = false;    // KedaModel says how many workers there are
  bool faults = false;  // workers crash, hang, stall and break; sites fail; the network splits
  bool healing = true;  // false: only workers that have ended are replaced
  std::int64_t step_ms = 1'000;
  std::uint64_t seed = 1;
};

struct SimulationResult {
  std::int64_t completed = 0;
  double mean_wait_s = 0;  // until a task's first attempt
  double p95_wait_s = 0;
  double worker_hours = 0;
  std::int64_t faults = 0;
  std::int64_t harmed = 0;         // attempts that healing ended on a worker that would have finished them
  std::int64_t needless_asks = 0;  // of a person, for what heals by itself
  // Halfway through, one site fails for good.
  std::int64_t rightful_asks = 0;
  std::int64_t futile_starts = 0;
};

[[nodiscard]] SimulationResult simulate(const Load& load, const Scenario& scenario);

}  // namespace ez::fleet
