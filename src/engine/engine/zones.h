// Time zones by name. Thread-safe. It looks at tzdata once an hour, so that an update is seen without a
// restart.
#pragma once

#include <atomic>
#include <cstdint>
#include <string_view>

#include "base/clock.h"
#include "base/result.h"
#include "orchestration/time/time_zone.h"

namespace ez::engine {

class Zones {
 public:
  explicit Zones(Clock& clock) : clock_(clock) {}
  // Errors: INVALID_ARGUMENT when there is no such zone.
  [[nodiscard]] Result<orchestration::TimeZone> find(std::string_view name);

 private:
  Clock& clock_;
  std::atomic<std::int64_t> next_look_us_{0};
};

}  // namespace ez::engine
