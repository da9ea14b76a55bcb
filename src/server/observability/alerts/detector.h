// Detector: is a value unusual for its series? The usual value is the median at that time of earlier weeks,
// else of earlier days, else of the latest values. A value is unusual when it is further from that than
// nearly all before it were, by a margin. Medians and quantiles, so one spike does not hide the next. Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <string_view>
#include <vector>

namespace ez::observability {

class Detector {
 public:
  static constexpr std::size_t kMaxPoints = 8'640;  // 30 days of five minutes

  struct Verdict {
    bool unusual = false;
    double usual = 0;
    std::string_view against;  // "at this time on earlier days"
  };
  // Judges the value, then learns it. Times ascend.
  Verdict take(std::int64_t at_ms, double value);

 private:
  struct Point {
    std::int64_t at_ms;
    double value;
    double distance;
    bool seasonal;  // its usual value was
  };
  // Empty unless three earlier periods have values.
  [[nodiscard]] std::vector<double> same_time(std::int64_t at_ms, std::int64_t period_ms) const;

  std::deque<Point> points_;
  // Of points_, sorted; by `seasonal`, because distances from a plain median hold the rhythm of the day.
  std::vector<double> distances_[2];
};

}  // namespace ez::observability
