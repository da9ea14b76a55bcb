// The merges of a run: one at a time, and fenced.
//
// A branch is moved only after the log has accepted `land_merge` under the merge's lease. However that lease
// ends afterwards, the merge is in the record, so the branch never has work that the record lacks.
#pragma once

#include "core/progress.h"

namespace ez::core {

// Puts the accepted work of a task in line for the merge, or the front of that line before an agent.
void queue_merge(Context& context, Run& run, std::uint32_t index);
void leave_merge_queue(Context& context, Run& run, std::uint32_t index);

// The task's lease ends: what it was allowed to land becomes the head of the run.
void keep_landing(Run& run, Task& task);

}  // namespace ez::core
