// The sign-in of a person at a command-line agent's vendor (`sign_in` of an agent type). It stays where it
// is: the file of the worker's user is shown in the agent's home, so that the agent renews it in its place,
// and a variable is handed on. Nothing is copied, sent to the server or kept.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "base/result.h"
#include "orchestration/agent_types/agent_types.h"
#include "sandbox/sandbox.h"

namespace ez::agents {

struct AgentSignIn {
  std::vector<SandboxMount> mounts;
  std::vector<std::pair<std::string, std::string>> variables;
  std::vector<std::string> secrets;  // to be taken out of what the agent prints
};

// What there is of type.cli.sign_in. `home`: of the worker's user. SIGN_IN_MISSING when there is nothing.
[[nodiscard]] Result<AgentSignIn> find_agent_sign_in(const orchestration::AgentType& type,
                                                     const std::string& home);

}  // namespace ez::agents
