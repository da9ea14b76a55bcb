// Gives the commands of an agent that holds a sign-in a sandbox of their own (ADR 360).
#pragma once

#include "orchestration/agent_types/agent_types.h"
#include "sandbox/second_sandbox.h"
#include "workplace/workplace.h"

namespace ez::agents {

// On this machine: the folder that only the program sees.
[[nodiscard]] std::string program_folder(const Workplace& place);

// `commands`: the sandbox that the program would have without a sign-in. `program` comes with its sign-in and
// its proxy, and loses the image and the variables that the repository has chosen. AGENT_PROGRAM_MISSING,
// IO_FAILED.
[[nodiscard]] Result<std::unique_ptr<SecondSandbox>> separate_commands(const Workplace& place,
                                                                       const orchestration::AgentType& type,
                                                                       SandboxSpec commands,
                                                                       SandboxSpec& program);

}  // namespace ez::agents
