// How many tasks of one agent type a worker takes at once when nobody says (ADR 276). Pure.
#pragma once

#include "config/options.h"
#include "orchestration/agent_types/agent_types.h"

namespace ez::app {

struct MachineSize {
  std::int64_t cores = 1;
  std::int64_t memory_mb = 0;
};

// `type` is null for commands and for remote agents.
[[nodiscard]] std::int64_t capacity_of(const config::AgentOptions& options,
                                       const orchestration::AgentType* type, const MachineSize& machine);

}  // namespace ez::app
