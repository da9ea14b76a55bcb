// The work item of a preview: the product runs, and the server's requests reach it through tunnels that the
// worker opens. So the server never has to reach the worker.
#pragma once

#include "http/client.h"
#include "workplace/job/job.h"

namespace ez::agents {

// Blocks until the job is cancelled, the product ends, or the server no longer wants it. It never succeeds,
// so its duration says nothing about the worker's speed.
[[nodiscard]] protocol::TaskResult run_preview(const Job& job, http::ClientOptions server);

}  // namespace ez::agents
