// Api over HTTP.
#pragma once

#include <memory>

#include "base/result.h"
#include "cli/api_port.h"
#include "config/endpoint.h"

namespace ez::cli {

// Does not connect. INVALID_ARGUMENT and the errors of http::client_options().
[[nodiscard]] Result<std::unique_ptr<Api>> api_over_http(const config::Endpoint& endpoint);
// The same on behalf of an agent that calls ez over MCP.
[[nodiscard]] Result<std::unique_ptr<Api>> agent_api_over_http(const config::Endpoint& endpoint,
                                                               const std::string& mcp_client);

}  // namespace ez::cli
