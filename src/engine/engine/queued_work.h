// The changes of a lease of the merge queue, as they were when it was granted.
#pragma once

#include <vector>

#include "engine/untrusted_flow.h"

namespace ez::engine {

struct QueuedWork {
  Cow<core::Run> run;
  std::uint32_t index = 0;
  Ancestors ancestors = {};
  bool ahead = false;  // of the changes that the lease answers for
  [[nodiscard]] const core::Task& task() const { return run->tasks[index]; }
};

// In the order of the queue. Empty: the lease is no candidate's.
[[nodiscard]] std::vector<QueuedWork> queued_work(const core::State& state, const core::Lease& lease);

}  // namespace ez::engine
