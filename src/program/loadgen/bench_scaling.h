// Simulated pools as rows of figures.
#pragma once

#include "base/result.h"
#include "base/value.h"
#include "fleet/simulator.h"

namespace ez::loadgen {

[[nodiscard]] Value simulate_pool(const fleet::Load& load, const fleet::Scenario& scenario);
// A model of KEDA with three hold times, each beside ez at the same cost.
[[nodiscard]] Value::List compare_with_keda(const fleet::Load& load, const fleet::Scenario& scenario);

}  // namespace ez::loadgen
