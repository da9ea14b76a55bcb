// One work item to its result: an attempt at a task, with its votes and colleagues; a merge; or a final
// check.
#pragma once

#include "http/client.h"
#include "worker/attempt/attempt.h"

namespace ez::agents {

class EqualFailures;

// All outlive every item.
struct WorkerPorts {
  Host host;
  ArtifactPort& artifacts;
  const Agents& agents;
  const ServerPorts* server = nullptr;        // null: there is none
  const http::ClientOptions* link = nullptr;  // to it; null: no preview is served
  EqualFailures* equal_failures = nullptr;    // null: every item is tried
};

// Blocks; any number of threads at once. Cancelling ends the work soon, with the outcome cancelled. Always
// gives a result of this item; what went wrong is in its error.
[[nodiscard]] protocol::TaskResult run_item(const WorkerPorts& ports, const protocol::WorkItem& item,
                                            LogPort& log, const Cancellation& cancel);

}  // namespace ez::agents
