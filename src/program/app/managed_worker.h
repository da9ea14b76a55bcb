// What a worker does for whoever starts and stops it: it measures, reports, answers probes, and drains.
#pragma once

#include <memory>
#include <thread>
#include <vector>

#include "base/stop_signals.h"
#include "http/server.h"
#include "worker/calls/server_calls.h"
#include "worker/loop/worker.h"

namespace ez::app {

using Workers = std::vector<std::unique_ptr<agents::Worker>>;

// Adds to each result what its commands used.
[[nodiscard]] agents::Worker::Runner with_usage(agents::Worker::Runner inner);
// Tells the server of the guards of MCP servers until the thread is destroyed. `server` outlives it.
[[nodiscard]] std::jthread start_guard_reports(std::string worker, agents::ServerCalls& server);
// Ready once all are registered. Null without an address. The workers outlive it.
[[nodiscard]] Result<std::unique_ptr<http::Server>> start_probes(const std::string& listen,
                                                                 const Workers& workers);
// Takes no more work and waits until the server has every result, the time is over, or a signal other than
// SIGTERM comes.
void drain_workers(const Workers& workers, std::int64_t patience_ms, StopSignals& signals);

}  // namespace ez::app
