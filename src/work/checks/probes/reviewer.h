// How the checks reach a reviewer that may try probes. The worker provides it.
#pragma once

#include <functional>

#include "base/cancellation.h"
#include "protocol/task_result.h"

namespace ez::agents::checks {

// Behind the reviewer's /ez/probe: what it prints for a script. Called on another thread, one at a time.
using TryProbe = std::function<std::string(const std::string& script, const Cancellation& cancel)>;

struct ReviewerCall {
  protocol::WorkItem item;
  std::string base;
  std::string commit;
  TryProbe try_probe;
  std::int64_t spent_microusd = 0;  // by the earlier calls of this review
};

struct ReviewerAnswer {
  protocol::TaskResult result;  // its output is there, whatever its size
  std::int64_t cost_microusd = 0;
};

struct Reviewer {
  std::string own_type;                              // the author's, if that can review; otherwise empty
  std::function<ReviewerAnswer(ReviewerCall&)> ask;  // afterwards its item names who has answered
  bool author_resumes = false;  // a further turn of the author is cheap, because it keeps its conversation
};

}  // namespace ez::agents::checks
