// What the engine's state says of agents and of the work that waits for them.
#pragma once

#include <map>
#include <set>
#include <string>

#include "core/state.h"
#include "fleet/advisor.h"

namespace ez::healing {

struct StateSight {
  fleet::Sight sight;
  std::map<std::string, std::set<std::string>> models;  // that agents offer, by type
  std::map<std::string, std::int64_t> tokens;           // so far, by "provider/model"
};

// On the engine's loop: costs the number of agents and leases, and a bounded sample of ready tasks. Without
// `demand` only the agents. `now_ms` is wall time.
[[nodiscard]] StateSight look_at(const core::State& state, bool demand, std::int64_t now_ms);

}  // namespace ez::healing
