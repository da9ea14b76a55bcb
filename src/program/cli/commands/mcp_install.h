// mcp install, mcp uninstall: ez as an MCP server and a skill in the person's own agent or editor.
#pragma once

#include <vector>

#include "cli/session.h"

namespace ez::cli {

[[nodiscard]] std::vector<Command> mcp_install_commands();

}  // namespace ez::cli
