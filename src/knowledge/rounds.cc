#include "knowledge/rounds.h"

#include <algorithm>
#include <utility>

#include "base/thread_name.h"
#include "telemetry/log.h"

namespace ez::knowledge {

Rounds::Rounds(const char* name, std::chrono::seconds longest_pause, std::function<Status()> work)
    : name_(name), longest_pause_(longest_pause), work_(std::move(work)), thread_([this] { run(); }) {}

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
  name_thread(name_);
  std::unique_lock lock(mutex_);
  for (std::chrono::milliseconds pause = kGathering;;) {
    changed_.wait(lock, [this] { return wanted_ || stopping_ || !outcome_.ok(); });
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
    changed_.wait_for(lock, pause, [this] { return awaited_ || stopping_; });
  }
}

}  // namespace ez::knowledge
