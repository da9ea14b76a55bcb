// What the Streamable HTTP transport of MCP says in headers and status codes. Pure.
#pragma once

#include <optional>
#include <string>

#include "base/value.h"
#include "http/message.h"

namespace ez::api {

// A member of the `params` of a JSON-RPC message; null when it is absent.
[[nodiscard]] const Value& rpc_parameter(const Value& message, std::string_view key);

// The JSON-RPC error to send with status 400, when the headers do not fit the message.
[[nodiscard]] std::optional<Value> mcp_header_error(const http::Headers& headers, const Value& message);
[[nodiscard]] int mcp_status(const Value& message, const Value& response);

// The server keeps no sessions. The id only tells apart the clients of one credential, and carries the name
// that revisions before 2026 give in `initialize` alone.
[[nodiscard]] std::string new_mcp_session_id(const Value& initialize);
// As the client says; may be empty.
[[nodiscard]] std::string mcp_client_name(const http::Headers& headers, const Value& message);

}  // namespace ez::api
