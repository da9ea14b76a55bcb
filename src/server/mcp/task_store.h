// How the protocol's tasks ended. A task is a call of `wait`, and its id names the run, so a working task
// needs no entry and survives a restart. An ended one has to stay ended when its run goes on. Thread-safe.
#pragma once

#include <deque>
#include <mutex>
#include <optional>
#include <string>

#include "base/value.h"

namespace ez::mcp {

struct TaskEnd {
  std::string id;
  Value result;  // null: it was cancelled
  std::int64_t at_ms = 0;
};

class TaskStore {
 public:
  [[nodiscard]] std::optional<TaskEnd> find(const std::string& id) const;
  // Returns the first end that was recorded for this id.
  TaskEnd record(TaskEnd end);

 private:
  static constexpr std::size_t kMaxEnds = 1'000;  // the oldest are forgotten
  mutable std::mutex mutex_;
  std::deque<TaskEnd> ends_;
};

}  // namespace ez::mcp
