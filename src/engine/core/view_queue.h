// The merge queue as people and programs see it (docs/workflows/merge-queue.md). Pure.
#pragma once

#include <functional>
#include <string>

#include "base/value.h"
#include "core/state.h"

namespace ez::core {

struct QueueReader {
  std::int64_t now_ms = 0;  // 0: the time of the last command
  // Changes of runs that it refuses are counted, but not named. Empty: all may be read.
  std::function<bool(const Run&)> may_read = {};
};

// {"depth", "summary", "expected_wait_ms", "expected_wait", "check_ms", "changes"}; null when the run has no
// change in a queue.
[[nodiscard]] Value merge_queue_view(const State& state, const Run& run, const QueueReader& reader);

struct QueuedChangeSaid {
  std::string text;
  Value::Map data;
  // The front of the queue, when that waits for a worker and the reader may see it.
  const Run* waiting_run = nullptr;
  const Task* waiting_task = nullptr;
};
// Of a task that is_in_merge_queue().
[[nodiscard]] QueuedChangeSaid explain_queued_change(const State& state, const Run& run, std::uint32_t index,
                                                     const QueueReader& reader);

// What the checks said on the tree with which the task landed; null when none ran there.
[[nodiscard]] Value merge_check_view(const Task& task);
// Of a task that has landed: with what it was checked, and where the output is.
[[nodiscard]] std::string landing_text(const Run& run, const Task& task);

}  // namespace ez::core
