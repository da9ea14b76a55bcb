#include "fleet/trends.h"

#include <algorithm>
#include <cmath>

namespace ez::fleet {

void Depletion::add(double left, std::int64_t now_ms) {
  constexpr std::int64_t kEveryMs = 30'000;
  constexpr std::size_t kKept = 60;
  if (!samples_.empty() && now_ms - samples_.back().first < kEveryMs) return;
  samples_.emplace_back(now_ms, left);
  if (samples_.size() > kKept) samples_.pop_front();
}

std::optional<std::int64_t> Depletion::empty_in_ms() const {
  constexpr std::size_t kLeastSamples = 20;
  constexpr double kLeastFit = 0.85;  // r squared; a single step reaches 0.75
  if (samples_.size() < kLeastSamples) return std::nullopt;
  const auto count = static_cast<double>(samples_.size());
  double x = 0, y = 0, xx = 0, xy = 0, yy = 0;
  for (const auto& [at_ms, left] : samples_) {
    const auto time = static_cast<double>(at_ms - samples_.front().first);
    const double change = left - samples_.front().second;
    x += time;
    y += change;
    xx += time * time;
    xy += time * change;
    yy += change * change;
  }
  const double covariance = xy - x * y / count;
  const double spread = xx - x * x / count;
  if (covariance >= 0 || covariance * covariance < kLeastFit * spread * (yy - y * y / count))
    return std::nullopt;
  return std::llround(std::clamp(samples_.back().second * spread / -covariance, 0.0, 1e15));
}

void FailureTrend::add(bool failed) {
  constexpr std::size_t kKept = 500;
  outcomes_.push_back(failed);
  if (outcomes_.size() > kKept) outcomes_.pop_front();
}

std::optional<FailureTrend::Rise> FailureTrend::rise() const {
  constexpr int kNewest = 40;
  constexpr double kLeastRise = 0.3;
  constexpr double kLeastDeviations = 5;  // high, since it is asked after every attempt
  const double earlier = static_cast<double>(outcomes_.size()) - kNewest;
  if (earlier < kNewest) return std::nullopt;
  const auto border = outcomes_.end() - kNewest;
  const double before = static_cast<double>(std::count(outcomes_.begin(), border, true)) / earlier;
  const double now = static_cast<double>(std::count(border, outcomes_.end(), true)) / kNewest;
  const double both = (before * earlier + now * kNewest) / (earlier + kNewest);
  const double deviation = std::sqrt(both * (1 - both) * (1 / earlier + 1.0 / kNewest));
  if (now - before < std::max(kLeastRise, kLeastDeviations * deviation)) return std::nullopt;
  return Rise{static_cast<int>(before * 100), static_cast<int>(now * 100)};
}

}  // namespace ez::fleet
