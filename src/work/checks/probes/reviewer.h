// How the checks reach a reviewer that may try probes. The worker provides it.
#pragma once

#include <functional>
#include <memory>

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
  // A reviewer that was stopped in a call with the same subject continues its conversation; empty: none does.
  std::string subject{};
  // Of judge/early_review.h, like the next two.
  bool is_beside_check = false;
  const Cancellation* cancel = nullptr;             // in place of the attempt's
  std::function<void(std::string_view)> on_call{};  // as in RunnerRequest
};

struct ReviewerAnswer {
  protocol::TaskResult result;  // its output is there, whatever its size
  std::int64_t cost_microusd = 0;
  std::optional<Error> hurried_by{};  // the limit at which it had to answer early
};

// Keeps the progress of one review beyond its attempt. Failures are logged, and cost only that progress.
class ReviewStore {
 public:
  virtual ~ReviewStore() = default;
  // Gives what was last saved under that key; null: nothing. Without it, the others do nothing.
  [[nodiscard]] virtual Value open(const std::string& key) = 0;
  virtual void save(const Value& progress) = 0;
  virtual void remove() = 0;
};

struct Reviewer {
  std::string own_type;                              // the author's, if that can review; otherwise empty
  std::function<ReviewerAnswer(ReviewerCall&)> ask;  // afterwards its item names who has answered
  bool author_resumes = false;  // a further turn of the author is cheap, because it keeps its conversation
  std::shared_ptr<ReviewStore> store{};  // shared with `ask`, which keeps the conversation in it; may be null
};

}  // namespace ez::agents::checks
