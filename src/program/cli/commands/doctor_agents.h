// For `ez doctor`: whether the agents that speak the Agent Client Protocol start and answer.
#pragma once

#include "sandbox/sandbox.h"
#include "storage/data_finding.h"

namespace ez::cli {

// One finding for each such type of <data>/agents.yaml, and each built-in one that is installed. None is bad:
// their workers may run on other machines.
[[nodiscard]] std::vector<storage::DataFinding> examine_acp_agents(const std::string& data,
                                                                   const agents::Sandbox& sandbox);

}  // namespace ez::cli
