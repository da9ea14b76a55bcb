// When the cluster had a leader that served: spans of wall-clock time in the store, kept for 400 days.
// Thread-safe; calls ask the store.
#pragma once

#include <mutex>

#include "cluster/store/store.h"

namespace ez::cluster {

class ServiceTimes {
 public:
  using Spans = std::vector<std::pair<std::int64_t, std::int64_t>>;

  // A longer silence than `gap` ends a span.
  ServiceTimes(Store& store, std::chrono::milliseconds gap) : store_(store), gap_ms_(gap.count()) {}

  // A leader serves now. When the store does not take that, the span has ended.
  void extend();
  // The next extend() begins a new span.
  void interrupt() { until_ms_ = 0; }
  // From and to, by their starts. They may overlap.
  [[nodiscard]] Result<Spans> read() const;

 private:
  Store& store_;
  const std::int64_t gap_ms_;
  std::mutex mutex_;
  std::int64_t from_ms_ = 0;
  std::atomic<std::int64_t> until_ms_{0};
};

}  // namespace ez::cluster
