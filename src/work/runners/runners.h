// Chooses the runner of an agent type.
#pragma once

#include "runners/a2a/a2a_agents.h"
#include "runners/work/runner.h"

namespace ez::agents {

// As MakeRunner. `remotes` outlive the runner.
[[nodiscard]] Result<std::unique_ptr<Runner>> make_runner(const RunnerPorts& ports, const A2aAgents& remotes,
                                                          const protocol::WorkItem& item);

}  // namespace ez::agents
