// What becomes of a task when an attempt at it is over: it was reported, its agent was lost, or a person
// wants another one.
#pragma once

#include <string>

#include "core/state.h"

namespace ez::core {

namespace pb {
class Remark;
class ReportResult;
}  // namespace pb
struct Context;

// Unless the task has no room for more.
void add_remark(TaskDetail& detail, const pb::Remark& remark);

// The lease has ended and its cost is settled.
void end_attempt(Context& context, Run& run, const Lease& lease, const pb::ReportResult& command);

// The lease is over without a result: its task tries again (or ends), unless the lease was cancelled before.
// `undelivered`: the agent never had the work, so it cannot have cost anything.
void lose_lease(Context& context, Fence fence, const std::string& reason, bool undelivered = false);

// Lets a task that waits for a person try again with a fresh set of attempts.
void retry_task(Context& context, Run& run, std::uint32_t index);

}  // namespace ez::core
