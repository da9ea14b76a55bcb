#include "orchestration/candidate_size.h"

#include <algorithm>

namespace ez::orchestration {
namespace {

constexpr std::uint64_t kAssumedGoodChanges = 8;  // so that the first bad change does not end all batching
constexpr std::int64_t kInstantCheckMs = 500;

std::size_t share_of(std::size_t changes, std::size_t parts) { return (changes + parts - 1) / parts; }

}  // namespace

std::size_t queue_window(std::uint64_t landed, std::uint64_t refused) {
  if (refused == 0) return kMaxQueueWindow;
  return std::min<std::uint64_t>((landed + refused + kAssumedGoodChanges) / refused, kMaxQueueWindow);
}

std::size_t candidate_size(const QueueSight& sight) {
  const std::size_t slots = std::max<std::size_t>(sight.slots, 1);
  // The whole is known to fail, so the last share needs no slot.
  if (sight.has_culprit) return share_of(sight.open, slots + 1);
  const std::size_t window = queue_window(sight.landed, sight.refused);
  const std::size_t room = std::max(window - std::min(window, sight.ahead), slots);
  return share_of(std::min(sight.open, room), slots);
}

bool is_worth_speculating(std::int64_t check_ms, std::int64_t overhead_ms) {
  return check_ms == 0 || check_ms > std::max(kInstantCheckMs, overhead_ms);
}

}  // namespace ez::orchestration
