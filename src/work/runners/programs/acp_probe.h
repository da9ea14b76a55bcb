// For `ez doctor`: starts an ACP agent in a sandbox without network, key or sign-in, and asks `initialize`.
#pragma once

#include "runners/programs/acp_messages.h"
#include "runners/programs/cli_program.h"

namespace ez::agents {

// AGENT_PROGRAM_MISSING, AGENT_NO_RESULT, AGENT_FAILED, SANDBOX_UNAVAILABLE, IO_FAILED.
[[nodiscard]] Result<AcpAgent> probe_acp_agent(const orchestration::AgentType& type, const Sandbox& sandbox);

}  // namespace ez::agents
