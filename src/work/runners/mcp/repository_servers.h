// The servers of the workspace's .mcp.json, if they are exactly those that a person has trusted.
#pragma once

#include "runners/mcp/mcp_server.h"
#include "workplace/workplace.h"

namespace ez::agents {

// With their variables filled in from the task, never from the worker. What is left out is noted for the
// person.
[[nodiscard]] std::vector<McpServer> repository_mcp_servers(Workplace& place);
// "name: why".
void note_repository_server(Workplace& place, const std::string& text);

}  // namespace ez::agents
