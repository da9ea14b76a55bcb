// Which of the built-in agent types use the person's setup (personal/setup.h), and with which model.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "orchestration/agent_types/agent_types.h"
#include "personal/setup.h"
#include "sandbox/sandbox.h"

namespace ez::agents {

// Of this process's user, for the built-in types of Claude Code, Codex and Gemini CLI.
[[nodiscard]] std::optional<personal::Setup> personal_setup_of(const orchestration::AgentType& type);

// For a type with `sign_in`. SIGN_IN_MISSING: the program uses no sign-in, or its address is out of reach.
[[nodiscard]] Status check_subscription(const personal::Setup& setup);

// False for a subscription that is served only when it is named: the person works with something else.
[[nodiscard]] bool fits_account(const orchestration::AgentType& type);

// A type on a key belongs to the person only where the server is on their machine too.
[[nodiscard]] bool takes_setup(const orchestration::AgentType& type, const personal::Setup& setup,
                               const std::string& server_url);

// Whether the setup decides the model: agents.yaml names none, and the setup is meant for this account.
[[nodiscard]] bool takes_model(const orchestration::AgentType& type, const personal::Setup& setup);

// In place of the type's `models`, for a task that names none. Empty: those hold.
[[nodiscard]] std::string personal_model(const orchestration::AgentType& type, const personal::Setup& setup,
                                         const Sandbox& sandbox);

// What a worker offers to the selector.
[[nodiscard]] std::vector<std::string> offered_models(const orchestration::AgentType& type,
                                                      const Sandbox& sandbox, const std::string& server_url);

}  // namespace ez::agents
