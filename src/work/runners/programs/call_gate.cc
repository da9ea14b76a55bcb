#include "runners/programs/call_gate.h"

#include <algorithm>

namespace ez::agents {

class CallGate::Connection final : public environments::RequestWatch {
 public:
  Connection(CallGate& gate, int stop, std::chrono::milliseconds patience)
      : gate_(gate), stop_(stop), patience_(patience) {}
  ~Connection() override { gate_.end_call(call_, kSessionFlush); }
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  bool admit(std::size_t bytes) override {
    gate_.end_call(call_, kSessionFlush);
    bytes_ = (std::exchange(is_answered_, false) ? 0 : bytes_) + bytes;  // a slow sender's request has parts
    if (call_ != 0 || bytes_ >= kLeastCallBytes) {
      const std::lock_guard lock(gate_.mutex_);
      call_ = ++gate_.last_id_;
    }
    return gate_.wait({{call_, bytes_}}, stop_, patience_);
  }

  void note_answer() override {
    is_answered_ = true;
    gate_.end_call(call_, kAnswerEndsAfter);
  }

 private:
  CallGate& gate_;
  const int stop_;
  const std::chrono::milliseconds patience_;
  std::uint64_t call_ = 0;  // its latest
  std::size_t bytes_ = 0;
  bool is_answered_ = false;
};

std::unique_ptr<environments::RequestWatch> CallGate::watch(int stop, std::chrono::milliseconds patience) {
  return std::make_unique<Connection>(*this, stop, patience);
}

bool CallGate::wait(const Request& request, int stop, std::chrono::milliseconds patience) {
  std::unique_lock lock(mutex_);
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

void CallGate::end_call(std::uint64_t id, Clock::duration after) {
  const std::lock_guard lock(mutex_);
  const Clock::time_point now = Clock::now();
  if (const auto call = std::ranges::find(calls_, id, &Call::id); call != calls_.end()) {
    if (call->end > now || after > kSessionFlush) call->end = now + after;
    if (call->end <= now) calls_.erase(call);
  }
}

bool CallGate::is_reserved(const Request& request) const {
  return request.call.id == 0 || std::ranges::contains(calls_, request.call.id, &Call::id);
}

std::optional<CallGate::Clock::time_point> CallGate::held_since() const {
  const std::lock_guard lock(mutex_);
  return held_.empty() ? std::nullopt : std::optional(held_.front()->since);
}

std::optional<CallGate::Waiting> CallGate::unreserved() const {
  const std::lock_guard lock(mutex_);
  const auto first = std::ranges::find_if(held_, [this](const Request* one) { return !is_reserved(*one); });
  return first == held_.end() ? std::nullopt : std::optional((*first)->call);
}

void CallGate::note_reserved(std::uint64_t id, std::int64_t input_tokens) {
  const std::lock_guard lock(mutex_);
  std::erase_if(calls_, [old = Clock::now() - kAnswerEndsAfter](const Call& call) { return call.end < old; });
  if (std::ranges::any_of(held_, [id](const Request* one) { return one->call.id == id; }))
    calls_.push_back({id, input_tokens});
}

CallGate::Running CallGate::running(Clock::time_point now) const {
  const std::lock_guard lock(mutex_);
  Running all;
  for (const Call& call : calls_) {
    if (call.end > now) all = {all.calls + 1, std::max(all.input_tokens, call.input_tokens)};
  }
  return all;
}

bool CallGate::has_held(std::chrono::milliseconds time) const {
  const auto since = held_since();
  return since && *since + time <= counted_;
}

void CallGate::admit(std::chrono::milliseconds time) {
  const std::lock_guard lock(mutex_);
  std::erase_if(held_, [&](const Request* request) {
    if (request->since + time > counted_ || !is_reserved(*request)) return false;
    request->admitted.notify();
    return true;
  });
}

bool CallGate::is_used() const {
  const std::lock_guard lock(mutex_);
  return is_used_;
}

}  // namespace ez::agents
