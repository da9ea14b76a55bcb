// TaskReply: what the consumer of a topic sends for a task that it took there: a result
// (protocol/task_result.h) or a sign of life with what the attempt printed. docs/messaging/queues.md is for
// those who write consumers.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/ids.h"
#include "base/result.h"
#include "protocol/task_result.h"

namespace ez::protocol {

struct TaskReply {
  std::string run;
  std::string task;
  std::uint64_t attempt = 0;
  Fence fence;
  bool progress = false;  // JSON "kind": "progress"
  std::string log;        // of progress
  std::optional<TaskResult> result;
  // It is beyond a limit of results: the attempt fails with this.
  std::optional<Error> refused;
};

// Errors: JSON_INVALID, REQUEST_INVALID with the field after "reply.": it is no reply at all.
[[nodiscard]] Result<TaskReply> parse_task_reply(std::string_view json);

}  // namespace ez::protocol
