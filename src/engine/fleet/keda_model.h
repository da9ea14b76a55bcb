// What KEDA's queue scalers and the HorizontalPodAutoscaler behind them do with their documented defaults,
// for comparisons in the simulator. The queue's length counts running tasks too.
#pragma once

#include <algorithm>
#include <cstdlib>

#include "fleet/scaling.h"

namespace ez::fleet {

class KedaModel {
 public:
  // Called every second or more often.
  std::int64_t replicas(const ScalePolicy& policy, std::int64_t length, std::int64_t now_ms) {
    if (now_ms % kPollMs == 0) {
      if (length > 0) active_ms_ = now_ms;
      if (length > 0 && replicas_ == 0) replicas_ = 1;
      if (now_ms - active_ms_ > policy.down_after_ms) replicas_ = 0;
    }
    if (replicas_ == 0 || now_ms % kSyncMs != 0) return replicas_;
    const std::int64_t target = policy.target_queue_depth;
    const bool tolerated = std::abs(length - replicas_ * target) * 10 <= replicas_ * target;
    const std::int64_t wanted = tolerated ? replicas_ : (length + target - 1) / target;
    const std::int64_t stable =
        std::clamp(replicas_, wanted, window_.add(wanted, now_ms, policy.down_after_ms));
    replicas_ = std::clamp<std::int64_t>(
        stable, 1, std::min(policy.max_workers, std::max(replicas_ * 2, replicas_ + 4)));
    return replicas_;
  }

 private:
  static constexpr std::int64_t kPollMs = 30'000;
  static constexpr std::int64_t kSyncMs = 15'000;
  std::int64_t replicas_ = 0;
  std::int64_t active_ms_ = 0;
  RecentPeak window_;
};

}  // namespace ez::fleet
