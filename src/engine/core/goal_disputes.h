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
// Whether the attempt was a draft (orchestration/goal/waves.h). Its task then waits for its tests.
[[nodiscard]] bool take_draft(Context& context, Run& run, const Lease& lease, const pb::ReportResult& result);
// Of an attempt that has failed, for the task that tries it again.
void note_failed_work(Context& context, Run& run, const Lease& lease, const pb::ReportResult& result);

}  // namespace ez::core
