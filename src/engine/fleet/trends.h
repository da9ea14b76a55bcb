// Trends that tell of trouble before it is there.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <utility>

namespace ez::fleet {

// Something that is used up, such as the free space of a disk: a line through the last half hour.
class Depletion {
 public:
  void add(double left, std::int64_t now_ms);
  // Nothing unless it has fallen steadily for ten minutes: one large file is no trend.
  [[nodiscard]] std::optional<std::int64_t> empty_in_ms() const;

 private:
  std::deque<std::pair<std::int64_t, double>> samples_;
};

// Whether the newest outcomes fail more often than those before them, by more than chance explains.
class FailureTrend {
 public:
  struct Rise {
    int before_percent;
    int now_percent;
  };
  void add(bool failed);
  [[nodiscard]] std::optional<Rise> rise() const;

 private:
  std::deque<bool> outcomes_;
};

}  // namespace ez::fleet
