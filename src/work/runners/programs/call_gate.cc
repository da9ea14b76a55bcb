#include "runners/programs/call_gate.h"

#include "environments/relay.h"

namespace ez::agents {

bool CallGate::wait(int stop, std::chrono::milliseconds patience) {
  std::unique_lock lock(mutex_);
  const Request request;
  if (!request.admitted.valid()) return false;
  is_used_ = true;
  held_.push_back(&request);
  lock.unlock();
  const bool is_admitted =
      environments::wait_readable(request.admitted.descriptor(), stop, request.since + patience);
  lock.lock();
  held_.remove(&request);
  return is_admitted;
}

std::optional<CallGate::Clock::time_point> CallGate::held_since() const {
  const std::lock_guard lock(mutex_);
  return held_.empty() ? std::nullopt : std::optional(held_.front()->since);
}

bool CallGate::has_held(std::chrono::milliseconds time) const {
  const auto since = held_since();
  return since && *since + time <= counted_;
}

void CallGate::admit(std::chrono::milliseconds time) {
  const std::lock_guard lock(mutex_);
  for (; !held_.empty() && held_.front()->since + time <= counted_; held_.pop_front())
    held_.front()->admitted.notify();
}

bool CallGate::is_used() const {
  const std::lock_guard lock(mutex_);
  return is_used_;
}

}  // namespace ez::agents
