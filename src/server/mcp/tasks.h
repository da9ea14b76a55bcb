// The protocol's tasks, as revision 2025-11-25 has them and as the extension of later revisions does.
#pragma once

#include "mcp/exchange.h"

namespace ez::mcp {

enum class TaskDialect { kBuiltIn, kExtension };

// Each needs Exchange::tasks, and returns the result of its JSON-RPC request. Every call reads the run with
// the caller's rights.
[[nodiscard]] Result<Value> create_task(const Exchange& exchange, TaskDialect dialect,
                                        const Value& arguments);
[[nodiscard]] Result<Value> get_task(const Exchange& exchange, TaskDialect dialect, const std::string& id);
// Ends the wait, not the run.
[[nodiscard]] Result<Value> cancel_task(const Exchange& exchange, TaskDialect dialect, const std::string& id);
// Blocks until the task has ended.
[[nodiscard]] Result<Value> task_result(const Exchange& exchange, const std::string& id);

}  // namespace ez::mcp
