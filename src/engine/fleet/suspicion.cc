#include "fleet/suspicion.h"

#include <algorithm>
#include <cmath>

namespace ez::fleet {

void Suspicion::came(std::int64_t late_ms) {
  constexpr double kWeight = 0.05;
  constexpr double kLongestMs = 30'000;  // one outage does not teach endless patience
  const double difference = std::clamp(static_cast<double>(late_ms), 0.0, kLongestMs) - mean_ms_;
  mean_ms_ += kWeight * difference;
  variance_ = (1 - kWeight) * (variance_ + kWeight * difference * difference);
}

double Suspicion::phi(std::int64_t late_ms) const {
  constexpr double kLeastDeviationMs = 1'000;
  const double deviation = std::max(std::sqrt(variance_), kLeastDeviationMs);
  const double later =
      0.5 * std::erfc((static_cast<double>(late_ms) - mean_ms_) / deviation / std::sqrt(2.0));
  return -std::log10(std::max(later, 1e-99));
}

}  // namespace ez::fleet
