#include "sandbox/core_queue.h"

#include <algorithm>

namespace ez::agents {
namespace {

constexpr std::chrono::milliseconds kCpuWindow{500};
constexpr std::chrono::milliseconds kCancelLook{100};
constexpr std::uint64_t kIdleShare = 10;  // an idle command uses less than a tenth of a core
// So that a short command gets past as many long ones as there are cores.
constexpr std::size_t kExtraCommands = 2;

}  // namespace

CoreQueue::Turn::~Turn() {
  const std::lock_guard lock(queue_.mutex_);
  queue_.busy_ -= is_busy_ ? 1 : 0;
  queue_.holding_ -= holds_place_ ? 1 : 0;
  queue_.wake_first();
}

void CoreQueue::Turn::note_cpu(std::uint64_t cpu_ms, Clock::time_point now) {
  if (sampled_ != Clock::time_point()) {
    if (now - sampled_ < kCpuWindow) return;
    const auto window_ms = static_cast<std::uint64_t>((now - sampled_) / std::chrono::milliseconds(1));
    // The sum falls when a process ends whose time nobody has collected.
    const bool is_busy = cpu_ms < sampled_cpu_ms_ || (cpu_ms - sampled_cpu_ms_) * kIdleShare >= window_ms;
    const std::lock_guard lock(queue_.mutex_);
    queue_.busy_ = queue_.busy_ + (is_busy ? 1 : 0) - (is_busy_ ? 1 : 0);
    queue_.holding_ -= holds_place_ && !is_busy ? 1 : 0;
    holds_place_ = holds_place_ && is_busy;
    is_busy_ = is_busy;
    queue_.wake_first();
  }
  sampled_ = now;
  sampled_cpu_ms_ = cpu_ms;
}

// Commands that never stood in line, or live long, cannot keep all others out.
bool CoreQueue::has_room() const {
  return busy_ < cores_ + std::min(cores_, kExtraCommands) || holding_ < std::max<std::size_t>(cores_ / 2, 1);
}

void CoreQueue::wake_first() {
  if (!line_.empty()) line_.front().notify_one();
}

std::unique_ptr<CoreQueue::Turn> CoreQueue::take(CoreWait wait, const Cancellation* cancel) {
  if (wait == CoreWait::kNone) return std::make_unique<Turn>(*this, false);
  std::unique_lock lock(mutex_);
  const bool goes_first = wait == CoreWait::kFirst;
  const auto own = line_.emplace(
      goes_first ? std::next(line_.begin(), static_cast<std::ptrdiff_t>(going_first_++)) : line_.end());
  while ((own != line_.begin() || !has_room()) && (cancel == nullptr || !cancel->cancelled()))
    own->wait_for(lock, kCancelLook);
  line_.erase(own);
  going_first_ -= goes_first ? 1 : 0;
  ++busy_;
  ++holding_;
  wake_first();
  return std::make_unique<Turn>(*this, true);
}

std::size_t CoreQueue::waiting() const {
  const std::lock_guard lock(mutex_);
  return line_.size();
}

}  // namespace ez::agents
