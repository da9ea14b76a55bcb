#include "engine/zones.h"

namespace ez::engine {

Result<orchestration::TimeZone> Zones::find(std::string_view name) {
  constexpr std::int64_t kHourUs = 3'600'000'000;
  if (const std::int64_t now_us = clock_.monotonic_us(); name != "UTC" && now_us >= next_look_us_) {
    orchestration::TimeZone::reload();
    next_look_us_ = now_us + kHourUs;
  }
  return orchestration::TimeZone::named(name);
}

}  // namespace ez::engine
