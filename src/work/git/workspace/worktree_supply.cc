#include "git/workspace/worktree_supply.h"

#include <algorithm>
#include <thread>

namespace ez::agents {

bool should_check_out(const WorktreeDemand& demand) {
  const bool is_cheap = demand.checkout_took && *demand.checkout_took < kCheapCheckout;
  // Git spreads a large checkout over the cores by itself.
  const std::size_t at_once = is_cheap ? 2 * demand.cores : std::max<std::size_t>(demand.cores / 2, 1);
  if (demand.checkouts >= at_once) return demand.since_checkout >= kStuckCheckout;
  if (is_cheap || !demand.checkout_took || !demand.since_return) return true;
  const WorktreeDemand::Seconds cost = *demand.checkout_took;
  const auto lent = static_cast<double>(demand.lent);
  if (*demand.since_return >= cost || demand.work_took >= cost * lent) return true;  // none is due soon
  // The queue takes waiting * work / lent. One more worktree has to shorten that by more than it costs.
  return demand.work_took * static_cast<double>(demand.waiting) > cost * lent * (lent + 1);
}

bool WorktreeSupply::may_check_out() {
  static const std::size_t cores = std::max(std::thread::hardware_concurrency(), 1U);
  const Clock::time_point now = Clock::now();
  demand_.cores = cores;
  demand_.waiting = queue_.size();
  demand_.since_checkout = now - checkout_began_;
  if (returned_) demand_.since_return = now - *returned_;
  return should_check_out(demand_);
}

void WorktreeSupply::wake_first() {
  if (!queue_.empty()) queue_.front().notify_one();
}

Result<std::shared_ptr<WorktreeLoan>> WorktreeSupply::borrow(const std::function<bool()>& take_idle,
                                                             bool goes_first, const Cancellation* cancel) {
  constexpr std::chrono::milliseconds kPauseOfFirst{20};
  constexpr std::chrono::milliseconds kPauseOfOthers{250};  // they only look for their cancellation
  std::unique_lock lock(mutex_);
  const auto own = queue_.emplace(goes_first ? std::next(queue_.begin(), going_first_++) : queue_.end());
  std::optional<bool> is_new;
  while (!is_new) {
    const bool is_first = own == queue_.begin();
    if (is_first && take_idle()) {
      is_new = false;
    } else if (is_first && may_check_out()) {
      is_new = true;
    } else if (cancel != nullptr && cancel->cancelled()) {
      break;
    } else {
      own->wait_for(lock, is_first ? kPauseOfFirst : kPauseOfOthers);
    }
  }
  queue_.erase(own);
  if (goes_first) --going_first_;
  wake_first();
  if (!is_new) return Error(Code::TaskCancelled, "cancelled while it waited for a worktree");
  ++demand_.lent;
  if (*is_new) {
    ++demand_.checkouts;
    checkout_began_ = Clock::now();
  }
  lock.unlock();
  return std::make_shared<WorktreeLoan>(shared_from_this(), *is_new);
}

void WorktreeLoan::begin_work() {
  work_began_ = Clock::now();
  if (!is_new_) return;
  const std::lock_guard lock(supply_->mutex_);
  --supply_->demand_.checkouts;
  supply_->demand_.checkout_took = *work_began_ - lent_;
  supply_->wake_first();
}

void WorktreeLoan::end_work() {
  if (work_began_ && !work_took_) work_took_ = Clock::now() - *work_began_;
}

WorktreeLoan::~WorktreeLoan() {
  const std::lock_guard lock(supply_->mutex_);
  WorktreeDemand& demand = supply_->demand_;
  --demand.lent;
  if (is_new_ && !work_began_) --demand.checkouts;
  if (returned_ && work_took_) {
    demand.work_took = *work_took_;
    supply_->returned_ = Clock::now();
  }
  supply_->wake_first();
}

}  // namespace ez::agents
