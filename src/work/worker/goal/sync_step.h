// A goal's sync step: it hands in a commit of people for the merge queue, or nothing. It needs no workspace.
#pragma once

#include "protocol/task_result.h"
#include "workplace/job/job.h"

namespace ez::agents {

class ServerCalls;

// `server` may be null.
[[nodiscard]] protocol::TaskResult run_sync_step(const Job& job, ServerCalls* server);

}  // namespace ez::agents
