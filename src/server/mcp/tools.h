// The tools. tools.json declares them, in the part of JSON Schema that all model vendors accept.
#pragma once

#include "base/fields.h"
#include "mcp/exchange.h"

namespace ez::mcp {

struct ToolCall {
  const Exchange& exchange;
  Fields& arguments;
  const Value& progress_token;  // null: the client wants no progress
};
// The text ends with a line "Next: …".
using Tool = Result<std::string> (*)(const ToolCall&);

[[nodiscard]] Result<std::string> start_tool(const ToolCall& call);
[[nodiscard]] Result<std::string> validate_tool(const ToolCall& call);
[[nodiscard]] Result<std::string> status_tool(const ToolCall& call);
[[nodiscard]] Result<std::string> wait_tool(const ToolCall& call);
[[nodiscard]] Result<std::string> result_tool(const ToolCall& call);
[[nodiscard]] Result<std::string> reply_tool(const ToolCall& call);
[[nodiscard]] Result<std::string> cancel_tool(const ToolCall& call);
[[nodiscard]] Result<std::string> review_tool(const ToolCall& call);

// The repository that is `named`, or else the caller's.
[[nodiscard]] Result<Checkout> find_checkout(const Exchange& exchange, const std::string& named);
// POST /v1/jobs, repeated while the server is not ready.
[[nodiscard]] Result<Value> post_job(const Exchange& exchange, const Value& body);

inline constexpr std::chrono::seconds kUsualWait{45};  // many clients give up on a call after 60
// Until the run needs attention, or the time is over.
[[nodiscard]] Status wait_for_run(const Exchange& exchange, const std::string& run, std::chrono::seconds most,
                                  const Value& progress_token = {});

// Null when there is none of that name.
[[nodiscard]] Tool find_tool(std::string_view name);
[[nodiscard]] std::string tool_names();
[[nodiscard]] Value tool_list(bool with_task_support);
// An error becomes a result too, so that the model sees it.
[[nodiscard]] Value tool_result(const Result<std::string>& text);

inline constexpr std::size_t kMaxArgumentBytes = 256 * 1024;
inline constexpr std::size_t kMaxNameBytes = 200;
inline constexpr std::size_t kMaxPathBytes = 4'096;
// The argument `run`, which is required.
[[nodiscard]] std::string read_run(Fields& arguments);
[[nodiscard]] Error wait_interrupted();

}  // namespace ez::mcp
