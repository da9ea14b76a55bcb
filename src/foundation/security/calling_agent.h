// A calling agent: an MCP client that acts for a person or a service. It has their rights at most, and of
// those only what the tools of the MCP server need (docs/start/your-agent.md). Pure.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "security/question.h"

namespace ez::security {

// The only route that accepts the tokens of OAuth clients.
inline constexpr std::string_view kMcpPath = "/mcp";

// What a client calls itself, as a short line without invisible characters. Never empty.
[[nodiscard]] std::string client_label(std::string_view name);
// The principal with that client acting for it. A client that it already has stays.
[[nodiscard]] std::shared_ptr<const Principal> with_client(std::shared_ptr<const Principal> principal,
                                                           std::string_view name);
// A client asks, and no role or rule can allow it.
[[nodiscard]] bool is_closed_to_client(const Question& question);

}  // namespace ez::security
