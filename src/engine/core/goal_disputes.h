// The tasks of a disputed check (orchestration/goal/disputes.h). They go back to `waiting` with their
// sessions, and the attempt that ends so counts as none.
#pragma once

#include "core/goal_run.h"

namespace ez::core {

// At the end of an attempt. Whether it has ended with a dispute; references to tasks are then invalid.
[[nodiscard]] bool take_dispute(Context& context, Run& run, const Lease& lease,
                                const pb::ReportResult& result);
// The run's goal was `before`, and its tasks are about to move to the new expansion.
void follow_disputes(Context& context, Run& run, const goals::Goal& before);

}  // namespace ez::core
