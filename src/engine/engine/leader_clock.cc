#include "engine/leader_clock.h"

#include <algorithm>

namespace ez::engine {

LeaderClock::Reading LeaderClock::read(std::int64_t wall_ms, std::int64_t monotonic_us) {
  const std::int64_t steady_ms = monotonic_us / 1'000;
  std::int64_t slept = 0;
  if (!begun_) {
    begun_ = true;
    ahead_ms_ = std::max<std::int64_t>(0, last_ms_ - wall_ms);
    if (last_ms_ != 0) slept = wall_ms - last_ms_;
  } else {
    const std::int64_t passed = steady_ms - steady_ms_;
    const std::int64_t step = (wall_ms - wall_ms_) - passed;
    if (step < 0) ahead_ms_ -= step;
    if (step > 0) {
      const std::int64_t caught_up = std::min(step, ahead_ms_);
      ahead_ms_ -= caught_up;
      slept = step - caught_up;
    }
    eighths_ += passed;
    ahead_ms_ -= std::min(ahead_ms_, eighths_ / 8);
    eighths_ %= 8;
  }
  wall_ms_ = wall_ms;
  steady_ms_ = steady_ms;
  last_ms_ = std::max(last_ms_, wall_ms + ahead_ms_);
  const std::int64_t ahead = last_ms_ - wall_ms;
  return {last_ms_, ahead >= kStepMs ? ahead : 0, slept >= kStepMs ? slept : 0};
}

}  // namespace ez::engine
