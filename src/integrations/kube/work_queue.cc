#include "kube/work_queue.h"

#include <algorithm>

namespace ez::kube {

void WorkQueue::add(const std::string& key, std::chrono::milliseconds after) {
  const auto at = std::chrono::steady_clock::now() + after;
  const std::lock_guard lock(mutex_);
  auto& due = due_.try_emplace(key, at).first->second;
  due = std::min(due, at);
  changed_.notify_all();
}

std::optional<std::string> WorkQueue::take() {
  std::unique_lock lock(mutex_);
  while (!closed_) {
    auto first = due_.end();
    for (auto at = due_.begin(); at != due_.end(); ++at) {
      if ((first == due_.end() || at->second < first->second) && !taken_.contains(at->first)) first = at;
    }
    if (first == due_.end()) {
      changed_.wait(lock);
    } else if (const auto due = first->second; due > std::chrono::steady_clock::now()) {
      changed_.wait_until(lock, due);
    } else {
      return *taken_.insert(due_.extract(first).key()).first;
    }
  }
  return std::nullopt;
}

void WorkQueue::done(const std::string& key, bool succeeded) {
  constexpr std::chrono::milliseconds kFirstPause{50};
  constexpr std::chrono::milliseconds kLongestPause{30'000};
  const std::lock_guard lock(mutex_);
  taken_.erase(key);
  if (succeeded) {
    pauses_.erase(key);
  } else {
    std::chrono::milliseconds& pause = pauses_[key];
    pause = std::clamp(pause * 2, kFirstPause, kLongestPause);
    due_[key] = std::chrono::steady_clock::now() + pause;
  }
  changed_.notify_all();
}

void WorkQueue::close() {
  const std::lock_guard lock(mutex_);
  closed_ = true;
  changed_.notify_all();
}

}  // namespace ez::kube
