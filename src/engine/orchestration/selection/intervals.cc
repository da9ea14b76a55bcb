#include "orchestration/selection/intervals.h"

#include <algorithm>
#include <cmath>
#include <numeric>

namespace ez::orchestration::selection {
namespace {

constexpr double kNormalQuantile = 1.96;

double student_quantile(std::size_t degrees) {
  constexpr double kFirst[] = {12.706, 4.303, 3.182, 2.776, 2.571, 2.447, 2.365, 2.306, 2.262};
  if (degrees <= std::size(kFirst)) return kFirst[degrees - 1];
  const auto n = static_cast<double>(degrees);
  return kNormalQuantile + 2.372 / n + 2.823 / (n * n);  // the first terms of its series in 1 / n
}

}  // namespace

SampleMean share_of(std::size_t hits, std::size_t count) {
  const auto n = static_cast<double>(count);
  const double share = static_cast<double>(hits) / n;
  const double pull = kNormalQuantile * kNormalQuantile / n;
  const double middle = (share + pull / 2) / (1 + pull);
  const double width = std::sqrt(pull * (share * (1 - share) + pull / 4)) / (1 + pull);
  return {share, Interval{std::max(middle - width, 0.0), std::min(middle + width, 1.0)}};
}

SampleMean mean_of(std::span<const double> amounts) {
  const auto n = static_cast<double>(amounts.size());
  const double mean = std::accumulate(amounts.begin(), amounts.end(), 0.0) / n;
  if (amounts.size() < 2) return {mean, std::nullopt};
  double squares = 0;
  for (const double amount : amounts) squares += (amount - mean) * (amount - mean);
  const double width = student_quantile(amounts.size() - 1) * std::sqrt(squares / (n - 1) / n);
  return {mean, Interval{std::max(mean - width, 0.0), mean + width}};
}

}  // namespace ez::orchestration::selection
