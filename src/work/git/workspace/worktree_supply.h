// Decides, for one repository, whether a workspace waits for a worktree that is in use or gets a new one.
//
// A checkout of a large tree costs more than many short attempts together. So those who find no idle worktree
// form a queue, few checkouts run at once, and none begins while worktrees come back sooner than a new one
// would pay off (ADR 177).
//
// Flow control: the queue has one entry for each thread that waits. The first one waits for a used worktree
// at most as long as a checkout takes, and for the checkouts of others at most kStuckCheckout.
// Threads: any number; a WorktreeLoan by one at a time.
#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <list>
#include <memory>
#include <mutex>
#include <optional>

#include "base/cancellation.h"
#include "base/result.h"

namespace ez::agents {

inline constexpr std::chrono::milliseconds kCheapCheckout{100};
inline constexpr std::chrono::seconds kStuckCheckout{30};

struct WorktreeDemand {
  using Seconds = std::chrono::duration<double>;
  std::size_t cores = 1;
  std::size_t waiting = 1;
  std::size_t checkouts = 0;                  // that are running
  std::size_t lent = 0;                       // worktrees in use, including those of `checkouts`
  std::optional<Seconds> checkout_took = {};  // the last one
  Seconds work_took = {};                     // in the last worktree that came back
  std::optional<Seconds> since_return = {};
  Seconds since_checkout = {};  // the last one began
};

// Whether the first in the queue begins a checkout now.
[[nodiscard]] bool should_check_out(const WorktreeDemand& demand);

class WorktreeLoan;

class WorktreeSupply : public std::enable_shared_from_this<WorktreeSupply> {
 public:
  // Blocks until `take_idle` gives true or a checkout may begin. `take_idle` is called under a lock, and must
  // be quick. `goes_first`: it finishes earlier work, and passes those that begin new work. TASK_CANCELLED.
  [[nodiscard]] Result<std::shared_ptr<WorktreeLoan>> borrow(const std::function<bool()>& take_idle,
                                                             bool goes_first, const Cancellation* cancel);

 private:
  friend class WorktreeLoan;
  using Clock = std::chrono::steady_clock;
  [[nodiscard]] bool may_check_out();
  void wake_first();

  std::mutex mutex_;
  std::list<std::condition_variable> queue_;
  std::ptrdiff_t going_first_ = 0;  // at its front
  WorktreeDemand demand_;
  Clock::time_point checkout_began_;
  std::optional<Clock::time_point> returned_;
};

// A worktree counts as lent while this lives.
class WorktreeLoan {
 public:
  WorktreeLoan(std::shared_ptr<WorktreeSupply> supply, bool is_new)
      : supply_(std::move(supply)), is_new_(is_new) {}
  ~WorktreeLoan();
  WorktreeLoan(const WorktreeLoan&) = delete;
  WorktreeLoan& operator=(const WorktreeLoan&) = delete;

  [[nodiscard]] bool is_new() const { return is_new_; }
  // The tree is filled.
  void begin_work();
  // Only the first call counts.
  void end_work();
  // The worktree is among the idle ones now.
  void mark_returned() { returned_ = true; }

 private:
  using Clock = WorktreeSupply::Clock;
  const std::shared_ptr<WorktreeSupply> supply_;
  const bool is_new_;
  const Clock::time_point lent_ = Clock::now();
  std::optional<Clock::time_point> work_began_;
  std::optional<Clock::duration> work_took_;
  bool returned_ = false;
};

}  // namespace ez::agents
