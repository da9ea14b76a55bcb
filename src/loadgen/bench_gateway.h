// `ez bench gateway`: what the model gateway adds to a call. A provider of its own on this machine, a server
// of its own in a temporary data directory, the key of a real task; the same calls go to the provider
// directly and through the gateway, at the same concurrency, one after the other.
#pragma once

#include <cstdint>
#include <string>

#include "base/result.h"
#include "base/value.h"

namespace ez::loadgen {

struct BenchGatewayOptions {
  std::string program;  // of this ez, to start a server
  std::int64_t streams = 200;
  std::int64_t seconds = 10;
};

// {"overhead_p50_ms", "overhead_p99_ms", "calls_per_s", and what they are made of}. Errors: those of a server
// that does not start, SERVER_UNREACHABLE.
[[nodiscard]] Result<Value> bench_gateway(const BenchGatewayOptions& options);

}  // namespace ez::loadgen
