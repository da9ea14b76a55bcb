// The merge queue and its batches, in words for a terminal. Pure.
#pragma once

#include <cstdint>
#include <string>

#include "base/value.h"

namespace ez::cli {

// Of a view with `merge_queue`: one line without its end; empty when nothing of the run is queued.
[[nodiscard]] std::string merge_queue_line(const Value& view);

// Of a run's view: which tasks were checked together, and where the output is (lines, ended).
[[nodiscard]] std::string batches_text(const Value& view);

// The command that prints the log "r1/build".
[[nodiscard]] std::string logs_command_for(std::string_view log);

// Says when a follower without a terminal gets a line: for a queue that holds changes up, when it has
// changed, and not often.
class QueueNews {
 public:
  // Whether to fetch the run now. `queued`: it has a change in the queue.
  [[nodiscard]] bool is_due(bool queued, std::int64_t now_ms);
  // Empty: there is nothing new.
  [[nodiscard]] std::string line(const Value& view, std::int64_t now_ms);

 private:
  std::int64_t due_ms_ = 0;  // 0: nothing is queued
  std::string told_;
};

}  // namespace ez::cli
