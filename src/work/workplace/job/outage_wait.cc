#include "workplace/job/outage_wait.h"

#include <algorithm>

#include "base/clock.h"

namespace ez::agents {
namespace {

constexpr std::int64_t kPauseWithoutServerMs = 2'000;
constexpr std::int64_t kOutageSleepStepMs = 1'000;

// Also by the wall clock, which goes on while the machine sleeps. False: cancelled.
bool sleep_through(const Cancellation& cancel, std::int64_t pause_ms) {
  const std::int64_t until_ms = system_clock().now_ms() + pause_ms;
  for (; pause_ms > 0 && system_clock().now_ms() < until_ms; pause_ms -= kOutageSleepStepMs) {
    if (cancel.wait_for(std::chrono::milliseconds(std::min(pause_ms, kOutageSleepStepMs)))) return false;
  }
  return true;
}

}  // namespace

void LeaseWaits::add(Clock::time_point since) {
  const std::lock_guard lock(mutex_);
  const Clock::time_point now = Clock::now();
  waited_ += now - std::max(since, counted_until_);
  counted_until_ = now;
}

LeaseWaits::Duration LeaseWaits::waited() const {
  const std::lock_guard lock(mutex_);
  return waited_;
}

Result<std::int64_t> OutageWait::report(const Outage& outage, bool can_leave) const {
  protocol::OutageReport told{job_.item.fence, outage,
                              (LeaseWaits::Clock::now() - since_) / std::chrono::milliseconds(1), can_leave};
  told.outage.message = job_.secrets.masked(outage.message);
  return job_.waits->report(told);
}

bool OutageWait::pause(const Outage& outage, bool can_leave) {
  if (job_.waits == nullptr || !job_.may_wait || job_.cancel.cancelled()) return false;
  if (cause_ == OutageCause::kNone) since_ = LeaseWaits::Clock::now();
  const Result<std::int64_t> answer = report(outage, can_leave);
  // The server may have the same trouble. It learns of this time with the next report.
  const std::int64_t pause_ms = answer.ok() ? *answer : answer.error().retry() ? kPauseWithoutServerMs : 0;
  if (pause_ms <= 0) return false;
  if (std::exchange(cause_, outage.cause) != outage.cause)
    job_.log.note("waiting (" + std::string(outage_name(outage.cause)) + "): " + outage.message);
  const bool slept = sleep_through(job_.cancel, pause_ms);
  job_.waits->add(since_);
  return slept;
}

void OutageWait::over() {
  if (std::exchange(cause_, OutageCause::kNone) == OutageCause::kNone || job_.cancel.cancelled()) return;
  job_.waits->add(since_);
  (void)report({}, false);  // otherwise the end of the attempt ends the wait
}

}  // namespace ez::agents
