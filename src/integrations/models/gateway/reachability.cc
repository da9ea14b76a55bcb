#include "models/gateway/reachability.h"

#include <algorithm>
#include <array>

namespace ez::models {
namespace {

// By losses in a row. From the third on, probes are answered and real calls are not, so only time bounds the
// cost.
constexpr std::array<std::int64_t, 6> kPauseAfterLossMs{0, 0, 2'000, 15'000, 120'000, 900'000};
constexpr std::int64_t kAnswerPollMs = 50;
constexpr std::int64_t kTrialMs = 5'000;  // between two calls, while no answer has begun
constexpr std::int64_t kLeastProbePauseMs = 250;
constexpr std::int64_t kMostFreePauseMs = 5'000;
constexpr std::int64_t kMostSmallPauseMs = 300'000;

}  // namespace

Reachability::Turn Reachability::ask(const std::string& address, std::int64_t now_ms) {
  const auto found = doubts_.find(address);
  if (found == doubts_.end() || found->second.phase == Phase::kAnswering) return {};
  Doubt& doubt = found->second;
  if (doubt.phase == Phase::kProbing) return {kAnswerPollMs};
  if (doubt.phase == Phase::kOnTrial) return {now_ms < doubt.next_ms ? kAnswerPollMs : 0};
  if (now_ms < doubt.next_ms) return {doubt.next_ms - now_ms};
  doubt.phase = Phase::kProbing;
  return {kAnswerPollMs, doubt.losses > 1 ? Probe::kSmall : Probe::kFree};
}

void Reachability::probed(const std::string& address, bool answered, std::int64_t now_ms) {
  const auto found = doubts_.find(address);
  if (found == doubts_.end() || found->second.phase != Phase::kProbing) return;
  Doubt& doubt = found->second;
  const std::int64_t most_ms = doubt.losses > 1 ? kMostSmallPauseMs : kMostFreePauseMs;
  doubt.phase = answered ? Phase::kOnTrial : Phase::kSilent;
  doubt.next_ms =
      now_ms + (answered ? 0 : std::clamp((now_ms - doubt.lost_ms) / 4, kLeastProbePauseMs, most_ms));
}

void Reachability::sent(const std::string& address, std::int64_t now_ms) {
  const auto found = doubts_.find(address);
  if (found != doubts_.end() && found->second.phase == Phase::kOnTrial)
    found->second.next_ms = now_ms + kTrialMs;
}

void Reachability::lost(const std::string& address, std::int64_t sent_ms, std::int64_t now_ms) {
  Doubt& doubt = doubts_[address];
  if (doubt.losses > 0 && sent_ms <= doubt.lost_ms) return;
  const std::size_t earlier = std::min(doubt.losses, kPauseAfterLossMs.size() - 1);
  doubt = {Phase::kSilent, earlier + 1, now_ms, now_ms + kPauseAfterLossMs[earlier]};
}

void Reachability::heard(const std::string& address, std::int64_t sent_ms) {
  const auto found = doubts_.find(address);
  if (found != doubts_.end() && sent_ms > found->second.lost_ms) found->second.phase = Phase::kAnswering;
}

void Reachability::served(const std::string& address, std::int64_t sent_ms) {
  const auto found = doubts_.find(address);
  if (found != doubts_.end() && sent_ms > found->second.lost_ms) doubts_.erase(found);
}

}  // namespace ez::models
