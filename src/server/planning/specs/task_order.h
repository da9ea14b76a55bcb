// The order in which the tasks of a list are begun: that of the file, unless it says otherwise. Pure.
#pragma once

#include "planning/specs/task_list.h"

namespace ez::planning {

// The boxes of shape kTask, each behind those in its `after`. Follows Kiro's waves, and puts tests that are
// meant to fail behind the work that makes them pass, because only green work is merged. A box that moves
// may get another `batch` and `lane`. Ticks make no difference.
[[nodiscard]] std::vector<std::size_t> order_tasks(TaskList& list, SpecNotes& notes);

}  // namespace ez::planning
