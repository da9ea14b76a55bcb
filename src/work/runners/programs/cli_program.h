// Where the program of a command-line agent is: in a folder of --show, or else on the worker's PATH.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "orchestration/agent_types/agent_types.h"
#include "sandbox/sandbox.h"

namespace ez::agents {

struct CliProgram {
  std::string path;                       // as the sandbox sees it
  std::shared_ptr<const ToolView> tools;  // those of the attempt, and what the program needs
};

// Where the sandbox finds programs: of each folder of `shown` itself, its `bin` and its `node_modules/.bin`,
// then `rest`.
[[nodiscard]] std::string cli_search_path(const std::vector<std::string>& shown, const std::string& rest);

// For a command like `spec`. An image's own program comes before that of PATH. AGENT_PROGRAM_MISSING.
[[nodiscard]] Result<CliProgram> locate_cli_program(const orchestration::AgentType& type,
                                                    const Sandbox& sandbox, const SandboxSpec& spec);
// Its path in a sandbox without an image. AGENT_PROGRAM_MISSING.
[[nodiscard]] Result<std::string> find_cli_program(const orchestration::AgentType& type,
                                                   const Sandbox& sandbox);

}  // namespace ez::agents
