// The commit that merged a task, as far as the API may tell it.
#pragma once

#include <string>

#include "core/merge_line.h"

namespace ez::core {

// Empty: there is none. A landing whose lease was lost does not count while the task is in the merge queue:
// it may not have reached the branch, and the next merge may be another commit.
[[nodiscard]] inline std::string merged_head(const Task& task) {
  const bool unconfirmed = is_in_merge_queue(task.state) && task.get().head_index == 0;
  return unconfirmed ? "" : task.get().head;
}

}  // namespace ez::core
