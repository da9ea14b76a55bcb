// A task that nobody can do: what is missing, and the command that helps.
#pragma once

#include <string>
#include <vector>

#include "base/value.h"
#include "cli/api_port.h"
#include "orchestration/agent_types/agent_types.h"

namespace ez::cli {

// The command that brings an agent of that type with those capabilities. `types`: those known here.
[[nodiscard]] std::string serving_advice(const std::string& type,
                                         const std::vector<std::string>& capabilities,
                                         const orchestration::AgentTypes& types);

// "write: no agent of the type claude is registered." and, on a line of its own, what helps; empty when
// somebody can do that ready task, or when it cannot be told.
[[nodiscard]] std::string nobody_can(Api& api, const std::string& run, const std::string& task,
                                     const orchestration::AgentTypes& types);
// The same for the first ready task of a run that nobody can do; looks at a few only.
[[nodiscard]] std::string nobody_can_in(Api& api, const Value& run, const orchestration::AgentTypes& types);

}  // namespace ez::cli
