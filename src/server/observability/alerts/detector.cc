#include "observability/alerts/detector.h"

#include <algorithm>
#include <cmath>

namespace ez::observability {
namespace {

constexpr std::int64_t kDayLengthMs = 86'400'000;
constexpr std::int64_t kSameTimeMs = 900'000;  // to either side
constexpr std::size_t kLearningPoints = 24;
constexpr std::ptrdiff_t kLatestPoints = 288;
constexpr double kNearlyAll = 0.998;
constexpr double kMargin = 1.5;
constexpr double kMedianDistances = 6;  // four standard deviations of a normal distribution

}  // namespace

std::vector<double> Detector::same_time(std::int64_t at_ms, std::int64_t period_ms) const {
  std::vector<double> values;
  int periods = 0;
  for (int back = 1; back <= 7; ++back) {
    const std::int64_t then_ms = at_ms - back * period_ms;
    const std::size_t before = values.size();
    auto at = std::ranges::lower_bound(points_, then_ms - kSameTimeMs, {}, &Point::at_ms);
    for (; at != points_.end() && at->at_ms <= then_ms + kSameTimeMs; ++at) values.push_back(at->value);
    if (values.size() > before) ++periods;
  }
  if (periods < 3) values.clear();
  return values;
}

Detector::Verdict Detector::take(std::int64_t at_ms, double value) {
  Verdict verdict{false, value, "at this time in earlier weeks"};
  if (!points_.empty() && at_ms < points_.back().at_ms) return verdict;  // the clock was set back
  std::vector<double> others = same_time(at_ms, 7 * kDayLengthMs);
  if (others.empty()) {
    verdict.against = "at this time on earlier days";
    others = same_time(at_ms, kDayLengthMs);
  }
  const bool seasonal = !others.empty();
  if (!seasonal) {
    verdict.against = "in the time before";
    for (auto at = points_.end() - std::min(kLatestPoints, std::ssize(points_)); at != points_.end(); ++at)
      others.push_back(at->value);
  }
  if (!others.empty()) {
    const auto middle = others.begin() + std::ssize(others) / 2;
    std::ranges::nth_element(others, middle);
    verdict.usual = *middle;
  }
  const double distance = std::abs(value - verdict.usual);
  std::vector<double>& alike = distances_[seasonal];
  const std::vector<double>& known = std::ssize(alike) >= kLatestPoints ? alike : distances_[0];
  if (known.size() >= kLearningPoints) {
    const auto quantile = [&](double share) {
      return known[static_cast<std::size_t>(share * static_cast<double>(known.size() - 1))];
    };
    verdict.unusual = distance > std::max(kMargin * quantile(kNearlyAll), kMedianDistances * quantile(0.5));
  }
  if (points_.size() == kMaxPoints) {
    std::vector<double>& of_oldest = distances_[points_.front().seasonal];
    of_oldest.erase(std::ranges::lower_bound(of_oldest, points_.front().distance));
    points_.pop_front();
  }
  points_.push_back({at_ms, value, distance, seasonal});
  alike.insert(std::ranges::upper_bound(alike, distance), distance);
  return verdict;
}

}  // namespace ez::observability
