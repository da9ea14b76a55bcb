// The time by which connections to brokers wait.
#pragma once

#include <cstdint>

#include "base/clock.h"

namespace ez::queue {

[[nodiscard]] inline std::int64_t now_us() { return system_clock().monotonic_us(); }

}  // namespace ez::queue
