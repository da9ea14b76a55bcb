// A sandbox in which an agent's program is asked about itself: no network, no task, and an empty home.
#pragma once

#include <string>

#include "orchestration/agent_types/agent_types.h"
#include "sandbox/sandbox.h"

namespace ez::agents {

// Its command is the program alone. `folder`: the path of a TemporaryFolder, which gets /home/ez, /tmp and
// /workspace. AGENT_PROGRAM_MISSING, IO_FAILED.
[[nodiscard]] Result<SandboxSpec> probe_spec(const orchestration::AgentType& type, const Sandbox& sandbox,
                                             const std::string& folder);

}  // namespace ez::agents
