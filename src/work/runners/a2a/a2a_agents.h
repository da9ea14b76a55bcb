// Agents of other systems that a worker stands in for (docs/agents/selection.md). Each is an agent type here:
// it is asked for bids, and what it delivers is laid into a workspace and checked like any other work.
#pragma once

#include <map>

#include "runners/a2a/a2a_client.h"
#include "runners/work/runner.h"

namespace ez::agents {

using A2aAgents = std::map<std::string, A2aClient>;  // by type
// Of NAME=URL; a token is taken from EZ_A2A_TOKEN_<NAME>.
[[nodiscard]] A2aAgents a2a_agents(const std::vector<std::string>& named, http::Web& web);

[[nodiscard]] std::unique_ptr<Runner> a2a_runner(const A2aClient& remote);

}  // namespace ez::agents
