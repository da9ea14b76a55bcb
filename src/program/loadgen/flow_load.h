// The clients of `ez bench flow`, on the caller's thread: agents that do nothing, each one request at a time,
// and clients that start runs of the workflow bench-flow (cli/commands/bench_flow.cc), on a connection each.
// One thread with epoll instead of one for each of them, because the server shares the machine with it: what
// is measured is the server, through its public API and nothing else.
#pragma once

#include <cstdint>
#include <vector>

#include "base/result.h"
#include "config/endpoint.h"

namespace ez::loadgen {

struct BenchFlowOptions {
  config::Endpoint endpoint;
  std::int64_t workflows = 0;
  std::int64_t agents = 0;
  std::int64_t window = 0;   // runs under way at a time
  std::int64_t wait_ms = 0;  // how long an agent's call waits for work
  bool offers_models = false;
};
struct BenchFlowFigures {
  std::int64_t duration_us = 1;
  std::vector<std::int64_t> assign_us;  // of each task
  std::vector<std::int64_t> flow_us;    // of each run, end to end
};

// Returns when the last result of the last run is answered. Errors: SERVER_UNREACHABLE (no connection, one
// that broke, 60 s without any answer), those of the answers.
[[nodiscard]] Result<BenchFlowFigures> bench_flow(const BenchFlowOptions& options);

}  // namespace ez::loadgen
