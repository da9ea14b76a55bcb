// Loads for the simulator: when tasks come and how long they take.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace ez::fleet {

struct Arrival {
  std::int64_t at_ms = 0;
  std::int64_t duration_ms = 0;
};
using Load = std::vector<Arrival>;  // by time

// Runs that come at random, each with 1 to 32 tasks of 1 to 9 minutes; on average `busy` tasks are at work.
[[nodiscard]] Load random_load(std::uint64_t seed, std::int64_t length_ms, std::int64_t busy);
// Lines of "arrival,duration" in seconds, after a heading or none. INVALID_ARGUMENT with the line.
[[nodiscard]] Result<Load> read_load(std::string_view text);

}  // namespace ez::fleet
