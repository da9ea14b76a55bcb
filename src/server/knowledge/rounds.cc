#include "knowledge/rounds.h"

#include <algorithm>
#include <utility>

#include "base/thread_name.h"
#include "base/thread_turns.h"
#include "telemetry/log.h"

namespace ez::knowledge {

Rounds::Rounds(const char* name, std::chrono::seconds longest_pause, std::function<Status()> work,
               std::function<bool()> gives_way)
    : name_(name),
      longest_pause_(longest_pause),
      work_(std::move(work)),
      gives_way_(std::move(gives_way)),
      thread_([this] { run(); }) {}

void Rounds::want() {
  const std::lock_guard lock(mutex_);
  if (!std::exchange(wanted_, true)) changed_.notify_all();
}

Status Rounds::await(std::chrono::milliseconds timeout) {
  std::unique_lock lock(mutex_);
  const std::uint64_t round = begun_ + 1;
  wanted_ = awaited_ = true;
  changed_.notify_all();
  changed_.wait_for(lock, timeout, [&] { return ended_ >= round || stopping_; });
  if (ended_ >= round || !outcome_.ok()) return outcome_;
  return Error(Code::KnowledgeUnavailable, "the graph has not caught up yet", "Try again in a while.");
}

Status Rounds::outcome() {
  const std::lock_guard lock(mutex_);
  return outcome_;
}

void Rounds::stop() {
  std::unique_lock lock(mutex_);
  stopping_ = true;
  changed_.notify_all();
  lock.unlock();
  if (thread_.joinable()) thread_.join();
}

void Rounds::run() {
  constexpr std::chrono::milliseconds kGathering{100};  // so that one write takes many changes
  constexpr std::chrono::minutes kLongestWayGiven{1};
  const auto is_urgent = [this] { return awaited_ || stopping_; };
  name_thread(name_);
  take_usual_turns();
  std::unique_lock lock(mutex_);
  for (std::chrono::milliseconds pause = kGathering;;) {
    changed_.wait(lock, [this] { return wanted_ || stopping_ || !outcome_.ok(); });
    for (auto left = kLongestWayGiven / kGathering; left > 0 && gives_way_ && gives_way_(); --left) {
      if (changed_.wait_for(lock, kGathering, is_urgent)) break;
    }
    if (stopping_) return;
    wanted_ = awaited_ = false;
    ++begun_;
    lock.unlock();
    const Status done = work_();
    lock.lock();
    if (!done.ok() && !stopping_ && (outcome_.ok() || outcome_.error().message() != done.error().message())) {
      EZ_LOG(kWarning, "knowledge", "failed, and is tried again", {"work", name_},
             {"error", done.error().to_string()});
    }
    outcome_ = done;
    ++ended_;
    changed_.notify_all();
    pause = done.ok() ? kGathering : std::min<std::chrono::milliseconds>(4 * pause, longest_pause_);
    changed_.wait_for(lock, pause, is_urgent);
  }
}

}  // namespace ez::knowledge
