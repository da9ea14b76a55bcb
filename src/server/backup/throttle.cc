#include "backup/throttle.h"

#include <ctime>

namespace ez::backup {
namespace {

constexpr std::int64_t kWorkSliceUs = 4000;
constexpr std::int64_t kRestPerWork = 14;
constexpr std::int64_t kBusyCommandsPerSecond = 500;

std::int64_t thread_cpu_us() {
  timespec used{};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used);
  return used.tv_sec * 1'000'000 + used.tv_nsec / 1000;
}

}  // namespace

Status Throttle::operator()() {
  if (stop_.cancelled()) return Error(Code::ShuttingDown, "the server stops");
  const std::int64_t worked_us = thread_cpu_us() - used_us_;
  if (worked_us < kWorkSliceUs) return {};
  const std::int64_t now_us = system_clock().monotonic_us();
  const std::uint64_t commands = engine_.counters().kernel.commands;
  const bool busy = looked_us_ != 0 && static_cast<std::int64_t>(commands - commands_) * 1'000'000 >=
                                           kBusyCommandsPerSecond * (now_us - looked_us_);
  used_us_ += worked_us;
  looked_us_ = now_us;
  commands_ = commands;
  if (busy) (void)stop_.wait_for(std::chrono::milliseconds(worked_us * kRestPerWork / 1000));
  return {};
}

}  // namespace ez::backup
