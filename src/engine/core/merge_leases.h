// The leases of the merge queue (merge_line.h): which changes one takes, and what its end means for them.
#pragma once

#include "core/progress.h"

namespace ez::core {

namespace pb {
class ReportResult;
}  // namespace pb

// The task is about to get the next fence, for a merge by an agent of that class. Decides what its lease is.
void cover_changes(Context& context, Run& run, std::uint32_t index, const Agent& agent, ClassId ability);
// Whether the task holds the lease of a batch or a trial, or held it until this command.
[[nodiscard]] bool holds_candidate(const Task& task);
// The lease has ended with that result. `lost`: because its agent did.
void end_candidate(Context& context, Run& run, const Lease& lease, const pb::ReportResult& result, bool lost);
// Before the task of a plain merge with that result leaves the queue.
void note_plain_merge(Context& context, Run& run, const Lease& lease, const pb::ReportResult& result);

}  // namespace ez::core
