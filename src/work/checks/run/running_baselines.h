// A baseline that is seen to start lets its task end, and goes on beside the agents of its run. They wait for
// it only when they have work to be judged. On another worker, an agent's attempt runs it anew.
//
// Bounds: kMaxRunningBaselines; one that no task has followed for two minutes is stopped. Threads: any.
#pragma once

#include <deque>
#include <mutex>
#include <thread>
#include "checks/run/baseline.h"

namespace ez::agents::checks {

inline constexpr std::size_t kMaxRunningBaselines = 64;

class RunningBaseline;

// Ends before the sandbox, the workspaces and the caches of its worker.
class RunningBaselines {
 public:
  // That of the job's run, which is started unless it is there.
  [[nodiscard]] std::shared_ptr<RunningBaseline> of(const Job& job, const protocol::BaselineTask& task,
                                                    const std::string& commit);

 private:
  std::mutex mutex_;
  std::deque<std::pair<std::string, std::shared_ptr<RunningBaseline>>> by_run_;  // the oldest first
};

// The work of a baseline task.
[[nodiscard]] Baseline start_baseline(Workplace& place);

// An attempt of an item for which is_baseline_running(). If the baseline proves broken, job() is cancelled.
class BesideBaseline {
 public:
  explicit BesideBaseline(const Job& job);
  // Stops a baseline that nobody else needs.
  ~BesideBaseline();
  BesideBaseline(const BesideBaseline&) = delete;
  BesideBaseline& operator=(const BesideBaseline&) = delete;

  [[nodiscard]] Job job() const { return job_.of(item_, stop_); }
  [[nodiscard]] protocol::WorkItem& item() { return item_; }
  // Until it has ended. The item of job() then has its output.
  [[nodiscard]] Status wait();
  // Why it is broken, once that is known.
  [[nodiscard]] Status failure() const;

 private:
  const Job job_;
  protocol::WorkItem item_;
  Cancellation stop_;
  std::shared_ptr<RunningBaseline> baseline_;
  std::thread watcher_;
};

}  // namespace ez::agents::checks
