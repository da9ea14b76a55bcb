// Asks Claude Code or Codex for its default model, or for the model behind an alias such as "sonnet".
//
// The program runs in a sandbox without network, keys or sign-in, so it cannot renew a token. Answers are
// kept in the user's cache folder for a day, or until the program or the question changes. Thread-safe.
#pragma once

#include <string>

#include "orchestration/agent_types/agent_types.h"
#include "personal/setup.h"
#include "sandbox/sandbox.h"

namespace ez::agents {

// Without an answer, the setup's model as it is written; that may be empty.
[[nodiscard]] std::string model_of_program(const orchestration::AgentType& type, const personal::Setup& setup,
                                           const Sandbox& sandbox);

}  // namespace ez::agents
