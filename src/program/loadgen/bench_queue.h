// How many messages a second a queue takes and hands out at the same time. A message counts as in when its
// receipt came, and as out when its acknowledgement was answered.
#pragma once

#include "base/result.h"
#include "base/value.h"

namespace ez::loadgen {

struct QueuePlan {
  std::int64_t messages = 0;
  std::int64_t bytes = 0;
  std::int64_t batch = 0;
  std::int64_t window = 0;  // batches that are published and not answered
  std::int64_t keys = 0;
};

// An embedded queue in this process, in a temporary folder below `parent`.
[[nodiscard]] Result<Value> bench_embedded(const std::string& parent, const QueuePlan& plan);
// In a topic of its own, which is emptied before and afterwards.
[[nodiscard]] Result<Value> bench_broker(const std::string& url, const QueuePlan& plan);

}  // namespace ez::loadgen
