// The server side of the Model Context Protocol, without a transport or sessions. Thread-safe.
#pragma once

#include <optional>
#include <string_view>

#include "mcp/exchange.h"
#include "mcp/json_rpc.h"
#include "mcp/task_store.h"

namespace ez::mcp {

// The response to a request or a batch; nothing for notifications and responses. Blocks while a tool works.
[[nodiscard]] std::optional<Value> handle(const Value& message, const Exchange& exchange);
// False when handle() uses neither the backend nor `pause`.
[[nodiscard]] bool may_block(const Value& message);
[[nodiscard]] bool speaks(std::string_view revision);
// Empty when the message does not say it.
[[nodiscard]] std::string client_name(const Value& message);

}  // namespace ez::mcp
