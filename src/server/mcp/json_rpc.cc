#include "mcp/json_rpc.h"

#include "base/foreign_json.h"

namespace ez::mcp {

Result<Value> parse_message(std::string_view text, std::size_t max_bytes) {
  constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
  if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
  return parse_foreign_json(text, {.max_bytes = max_bytes});
}

Value parse_failure(const Error& error) {
  return error_response({}, error.code() == Code::PayloadTooLarge ? kInvalidRequest : kParseError,
                        error.message());
}

Value error_response(const Value& id, int code, std::string_view message, const Value& data) {
  Value error = Value::Map{{"code", code}, {"message", message}};
  if (!data.is_null()) error.set("data", data);
  Value response = Value::Map{{"jsonrpc", "2.0"}, {"error", std::move(error)}};
  if (!id.is_null()) response.set("id", id);
  return response;
}

Value result_response(const Value& id, Value result) {
  return Value::Map{{"jsonrpc", "2.0"}, {"id", id}, {"result", std::move(result)}};
}

}  // namespace ez::mcp
