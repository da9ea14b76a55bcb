// JSON-RPC 2.0 messages. Pure.
#pragma once

#include <string_view>

#include "base/result.h"
#include "base/value.h"

namespace ez::mcp {

inline constexpr std::size_t kMaxMessageBytes = 1 << 20;

inline constexpr int kParseError = -32700;
inline constexpr int kInvalidRequest = -32600;
inline constexpr int kMethodNotFound = -32601;
inline constexpr int kInvalidParams = -32602;
inline constexpr int kInternalError = -32603;
inline constexpr int kMissingCapability = -32021;
inline constexpr int kUnsupportedRevision = -32022;

// JSON_INVALID, PAYLOAD_TOO_LARGE.
[[nodiscard]] Result<Value> parse_message(std::string_view text, std::size_t max_bytes = kMaxMessageBytes);
// The response to a message that could not be parsed.
[[nodiscard]] Value parse_failure(const Error& error);
// `id` is null when the request's is not known.
[[nodiscard]] Value error_response(const Value& id, int code, std::string_view message,
                                   const Value& data = {});
[[nodiscard]] Value result_response(const Value& id, Value result);

}  // namespace ez::mcp
