#include "teamwork/jobs.h"

#include <algorithm>

#include "base/random.h"
#include "base/thread_name.h"

namespace ez::teamwork {

void Jobs::start() {
  const std::lock_guard lock(mutex_);
  open_ = true;
  start_threads();
}

void Jobs::stop() {
  std::vector<std::thread> threads;
  {
    const std::lock_guard lock(mutex_);
    open_ = false;
    threads.swap(threads_);
  }
  changed_.notify_all();
  for (std::thread& thread : threads) thread.join();
  const std::lock_guard lock(mutex_);
  jobs_.clear();
}

bool Jobs::add(const std::string& name, Turn turn) {
  const std::lock_guard lock(mutex_);
  if (!jobs_.try_emplace(name, Job{std::move(turn), Time::clock::now()}).second) return false;
  start_threads();
  changed_.notify_all();
  return true;
}

bool Jobs::wake(const std::string& name) {
  const std::lock_guard lock(mutex_);
  const auto found = jobs_.find(name);
  if (found == jobs_.end()) return false;
  found->second.woken = true;
  found->second.due = std::min(found->second.due, Time::clock::now());
  changed_.notify_all();
  return true;
}

std::size_t Jobs::size() const {
  const std::lock_guard lock(mutex_);
  return jobs_.size();
}

void Jobs::start_threads() {
  while (open_ && threads_.size() < std::min(thread_count_, jobs_.size()))
    threads_.emplace_back([this] { work(); });
}

void Jobs::work() {
  name_thread("ez-teamwork");
  const auto rank = [](const auto& entry) { return std::pair(entry.second.running, entry.second.due); };
  std::unique_lock lock(mutex_);
  while (open_) {
    const auto next = std::ranges::min_element(jobs_, {}, rank);
    if (next == jobs_.end() || next->second.running) {
      changed_.wait(lock);
      continue;
    }
    Job& job = next->second;
    if (const Time due = job.due; due > Time::clock::now()) {
      changed_.wait_until(lock, due);
      continue;
    }
    job.running = true;
    job.woken = false;
    lock.unlock();
    const Pause pause = job.turn();
    lock.lock();
    job.running = false;
    job.due = Time::clock::now();
    if (!job.woken && pause) job.due += *pause;
    if (!job.woken && !pause) jobs_.erase(next);
    changed_.notify_all();
  }
}

Jobs::Pause Backoff::failed() {
  const std::uint64_t usual = std::min<std::uint64_t>(500ULL << std::min(failures_++, 20U), 300'000);
  const std::chrono::milliseconds pause(usual + system_random().below(usual / 4));
  until_ = std::chrono::steady_clock::now() + pause;
  return pause;
}

Jobs::Pause Backoff::left() const {
  const auto rest = std::chrono::ceil<std::chrono::milliseconds>(until_ - std::chrono::steady_clock::now());
  return rest.count() > 0 ? Jobs::Pause(rest) : std::nullopt;
}

}  // namespace ez::teamwork
