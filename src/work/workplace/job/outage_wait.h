// A job waits for trouble outside its work, and keeps its lease and its workspace meanwhile. The server
// decides how long (core/outage.h).
#pragma once

#include <functional>
#include <mutex>

#include "protocol/outage_report.h"
#include "workplace/job/job.h"

namespace ez::agents {

// Shared by all jobs of one lease. Thread-safe.
class LeaseWaits {
 public:
  using Clock = std::chrono::steady_clock;
  using Duration = Clock::duration;
  // Gives the milliseconds until the next try; 0: the job may not wait.
  using Report = std::function<Result<std::int64_t>(const protocol::OutageReport&)>;

  explicit LeaseWaits(Report to_server) : report(std::move(to_server)) {}

  // From then until now. Time in which several jobs have waited counts once.
  void add(Clock::time_point since);
  [[nodiscard]] Duration waited() const;

  const Report report;

 private:
  mutable std::mutex mutex_;
  Duration waited_{};
  Clock::time_point counted_until_;
};

// The pauses between the tries of one operation. Threads: one at a time.
class OutageWait {
 public:
  explicit OutageWait(const Job& job) : job_(job) {}
  OutageWait(const OutageWait&) = delete;
  OutageWait& operator=(const OutageWait&) = delete;
  ~OutageWait() { over(); }

  // Returns when it is time for the next try. False: the job is cancelled, or may not wait (any longer).
  // `can_leave`: the caller then reports the outage in its result, and the next attempt loses nothing.
  [[nodiscard]] bool pause(const Outage& outage, bool can_leave = false);
  // A try has got through.
  void over();

 private:
  [[nodiscard]] Result<std::int64_t> report(const Outage& outage, bool can_leave) const;

  const Job job_;
  OutageCause cause_ = OutageCause::kNone;
  LeaseWaits::Clock::time_point since_;
};

}  // namespace ez::agents
