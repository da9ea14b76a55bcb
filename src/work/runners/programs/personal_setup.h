// Gives an attempt of Claude Code, Codex or Gemini CLI the setup of the worker's user, without their keys.
// What agents.yaml or the task says wins. docs/agents/command-line-agents.md
#pragma once

#include "http/web.h"
#include "orchestration/agent_types/agent_types.h"
#include "workplace/workplace.h"

namespace ez::agents {

// Changes the attempt's own copy of its type, copies files into its home, and notes what is left out. Other
// types stay as they are. SIGN_IN_MISSING, MODEL_NOT_ALLOWED.
[[nodiscard]] Status bring_personal_setup(Workplace& place, http::Web& web, orchestration::AgentType& type);

}  // namespace ez::agents
