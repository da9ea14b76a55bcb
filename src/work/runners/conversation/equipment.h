// What every agent gets in its workplace: the repository's layout, /ez/check and /ez/browser
// (docs/agents/mcp.md).
#pragma once

#include "runners/llm/prompts.h"
#include "workplace/workplace.h"

namespace ez::agents {

// Before the agent's first command, also when it goes on with a session. IO_FAILED, DISK_FULL.
[[nodiscard]] Result<Equipment> equip_agent(Workplace& place);

}  // namespace ez::agents
