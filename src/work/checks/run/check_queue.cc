#include "checks/run/check_queue.h"

#include <algorithm>

namespace ez::agents::checks {
namespace {

constexpr std::chrono::milliseconds kCheckQueuePoll{100};  // for a cancellation and the timeout

}  // namespace

CheckQueue::Ticket::Ticket(CheckQueue& queue, std::string group, std::size_t places, RunId run,
                           std::string commit)
    : queue_(queue), key_(std::move(group)), places_(places), run_(run), commit_(std::move(commit)) {
  const std::lock_guard lock(queue_.mutex_);
  group_ = &queue_.groups_[key_];
  group_->passed.erase(run_);
  const std::size_t alone = count(State::kAlone);
  const bool others_queue = alone + count(State::kPassed) < group_->tickets.size();
  if (alone >= places_ || others_queue) state_ = State::kPreparing;
  group_->tickets.push_back(this);
}

CheckQueue::Ticket::~Ticket() {
  const std::lock_guard lock(queue_.mutex_);
  group_->tickets.remove(this);
  if (group_->tickets.empty()) queue_.groups_.erase(key_);
  queue_.changed_.notify_all();
}

bool CheckQueue::Ticket::is_queued() const {
  const std::lock_guard lock(queue_.mutex_);
  return state_ == State::kPreparing;
}

bool CheckQueue::Ticket::has_company() const {
  const std::lock_guard lock(queue_.mutex_);
  return group_->tickets.size() > 1;
}

void CheckQueue::Ticket::go_alone() {
  const std::lock_guard lock(queue_.mutex_);
  state_ = State::kAlone;
  group_->passed.erase(run_);
  queue_.changed_.notify_all();
}

void CheckQueue::Ticket::note_passed() {
  const std::lock_guard lock(queue_.mutex_);
  add_to_passed();
}

void CheckQueue::Ticket::add_to_passed() {
  group_->passed[run_] = commit_;
  if (group_->passed.size() > kMaxJointWorks) group_->passed.erase(group_->passed.begin());
}

std::size_t CheckQueue::Ticket::count(State state) const {
  return static_cast<std::size_t>(std::ranges::count(group_->tickets, state, &Ticket::state_));
}

std::vector<CheckQueue::Ticket*> CheckQueue::Ticket::own_batch() const {
  std::vector<Ticket*> members;
  for (Ticket* other : group_->tickets) {
    if (other->batch_ == batch_) members.push_back(other);
  }
  std::ranges::sort(members, {}, &Ticket::run_);
  return members;
}

void CheckQueue::Ticket::form_batch() {
  batch_ = ++queue_.batches_;
  state_ = State::kBatched;
  std::size_t size = 1;
  for (Ticket* other : group_->tickets) {
    if (other->state_ != State::kWaiting || ++size > kMaxJointWorks) continue;
    other->batch_ = batch_;
    other->state_ = State::kBatched;
  }
}

void CheckQueue::Ticket::lead_batch(const CheckTogether& check, std::unique_lock<std::mutex>& lock) {
  std::vector<Ticket*> members = own_batch();
  if (members.size() == 1) {
    state_ = State::kAlone;
    return;
  }
  JointWorks works = is_halved_ ? JointWorks() : group_->passed;
  for (Ticket* member : members) {
    member->state_ = State::kChecking;
    works[member->run_] = member->commit_;
  }
  lock.unlock();
  const std::shared_ptr<const JointPass> pass = check(works);
  lock.lock();
  members = own_batch();  // some may have been cancelled
  const std::uint64_t second_half = ++queue_.batches_;
  for (std::size_t i = 0; i < members.size(); ++i) {
    Ticket& member = *members[i];
    if (!pass) {
      member.state_ = State::kBatched;
      member.is_halved_ = true;
      if (i >= members.size() / 2) member.batch_ = second_half;
    } else if (pass->works.contains(member.run_) && pass->works.at(member.run_) == member.commit_) {
      member.state_ = State::kPassed;
      member.pass_ = pass;
      member.add_to_passed();
    } else {
      member.state_ = State::kAlone;
    }
  }
}

std::shared_ptr<const JointPass> CheckQueue::Ticket::wait(const CheckTogether& check,
                                                          std::chrono::milliseconds timeout,
                                                          const Cancellation& cancel) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  std::unique_lock lock(queue_.mutex_);
  state_ = State::kWaiting;
  while (state_ != State::kAlone && state_ != State::kPassed) {
    const bool has_place = count(State::kAlone) < places_ &&
                           count(State::kPreparing) + count(State::kBatched) + count(State::kChecking) == 0;
    if (cancel.cancelled()) {
      state_ = State::kAlone;
    } else if (state_ == State::kWaiting && (has_place || std::chrono::steady_clock::now() >= deadline)) {
      form_batch();
    } else if (state_ == State::kBatched) {
      lead_batch(check, lock);
      queue_.changed_.notify_all();
    } else {
      queue_.changed_.wait_for(lock, kCheckQueuePoll);
    }
  }
  batch_ = 0;
  return pass_;
}

}  // namespace ez::agents::checks
