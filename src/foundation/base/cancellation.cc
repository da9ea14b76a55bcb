#include "base/cancellation.h"

#include <cstdint>

#include "base/check.h"
#include "base/clock.h"

namespace ez {

Cancellation::Cancellation() { EZ_CHECK(wake_.valid(), "no descriptor left for a cancellation"); }

void Cancellation::cancel() {
  cancelled_.store(true, std::memory_order_release);
  wake_.notify();
}

bool Cancellation::wait_for(std::chrono::milliseconds duration) const {
  const std::int64_t end_us = system_clock().monotonic_us() + duration.count() * 1000;
  while (!cancelled()) {
    const std::int64_t left_us = end_us - system_clock().monotonic_us();
    if (left_us <= 0) return false;
    wake_.wait(std::chrono::milliseconds((left_us + 999) / 1000));
  }
  return true;
}

}  // namespace ez
