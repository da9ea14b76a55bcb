// Percentiles of measurements.
#pragma once

#include <algorithm>
#include <vector>

namespace ez::loadgen {

// Sorts the values. 0 when there are none.
template <typename T>
[[nodiscard]] T percentile(std::vector<T>& values, std::size_t percent) {
  std::ranges::sort(values);
  return values.empty() ? T{} : values[(values.size() - 1) * percent / 100];
}

}  // namespace ez::loadgen
