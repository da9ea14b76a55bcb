// What a sample says of a share or a mean, with 95 % confidence.
#pragma once

#include <cstddef>
#include <optional>
#include <span>

namespace ez::orchestration::selection {

struct Interval {
  double low = 0;
  double high = 0;
};

struct SampleMean {
  double mean = 0;
  std::optional<Interval> interval;  // none of a single value
};

// Wilson's score interval; `count` is at least 1.
[[nodiscard]] SampleMean share_of(std::size_t hits, std::size_t count);
// Student's interval, of amounts that cannot be negative; at least one.
[[nodiscard]] SampleMean mean_of(std::span<const double> amounts);

}  // namespace ez::orchestration::selection
