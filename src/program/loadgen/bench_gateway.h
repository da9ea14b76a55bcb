// `ez bench gateway`: what the model gateway adds to a call. A provider of its own on this machine, a server
// of its own in a temporary data directory, the key of a real task; the same calls go to the provider
// directly and through the gateway, at the same concurrency, one after the other.
#pragma once

#include <cstdint>
#include <string>

#include "base/result.h"
#include "base/value.h"
#include "loadgen/load_client.h"

namespace ez::loadgen {

struct BenchGatewayOptions {
  std::string program;  // of this ez, to start a server
  std::int64_t streams = 200;
  std::int64_t seconds = 10;
};

enum class Pace : std::uint8_t { kAtOnce, kOfModel };

// How many calls the provider answered at each pace.
struct ProviderCalls {
  std::int64_t paced = 0;
  std::int64_t quick = 0;
};

// A measurement counts when each answer is complete and took one call to the provider, at the intended pace.
// No time is compared, so a busy machine passes too. INTERNAL.
[[nodiscard]] Status check_measurement(const LoadResult& result, ProviderCalls calls, Pace pace);

// {"overhead_p50_ms", "overhead_p99_ms", "calls_per_s", and what they are made of}. Errors: those of a server
// that does not start, SERVER_UNREACHABLE, those of check_measurement().
[[nodiscard]] Result<Value> bench_gateway(const BenchGatewayOptions& options);

}  // namespace ez::loadgen
