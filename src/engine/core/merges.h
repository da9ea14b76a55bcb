// How changes enter and leave the merge queue (merge_line.h), and how it goes on after each command.
//
// A branch is moved only after the log has accepted `land_merge` under the merge's lease. However that lease
// ends afterwards, the merge is in the record, so the branch never has work that the record lacks.
//
// Before kMergeQueueSemantics each run has a queue of its own, whose front is a plain merge.
#pragma once

#include "core/merge_line.h"
#include "core/progress.h"

namespace ez::core {

// Puts the accepted work of a task in line for the merge.
void queue_merge(Context& context, Run& run, std::uint32_t index);
void leave_merge_queue(Context& context, Run& run, std::uint32_t index);
// For move(), before the task changes from or to a state of the queue.
void note_merge_step(Context& context, Run& run, Task& task, TaskState to);
// Has advance_merge_queues() look at the run's queue.
void touch_merge_queue(Context& context, const Run& run);

// The last step of every command. Candidates and verdicts that rest on a line which has changed are dropped,
// and the first change without a lease becomes ready for a worker.
void advance_merge_queues(Context& context);

// The lease that has the task's change ends: what it was allowed to land becomes the head of the run.
void keep_landing(Run& run, Task& task);

// The task's merge went into that branch, because another run had the name. No name leads into another queue.
void rename_branch(Run& run, const Task& task, const std::string& name);

// A copy, which takes the place of the task's own.
[[nodiscard]] pb::QueuePlace& edit_place(State& state, QueuedChange change);
[[nodiscard]] pb::QueueRecord& edit_queue_record(Run& run);

}  // namespace ez::core
