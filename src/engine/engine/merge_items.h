// What the merge queue adds to the work item of a merge: the changes of a candidate, and the checks that bear
// on them (docs/workflows/merge-queue.md).
#pragma once

#include <span>

#include "engine/queued_work.h"
#include "protocol/work_item.h"

namespace ez::engine {

// `item` is filled for the lease that `holder` has; `candidate` is empty for a plain merge. Does nothing for
// a task that is in no queue. The errors of fill_work_item().
[[nodiscard]] Status add_merge_queue(protocol::WorkItem& item, const QueuedWork& holder,
                                     std::span<const QueuedWork> candidate);

}  // namespace ez::engine
