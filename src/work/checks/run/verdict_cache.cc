#include "checks/run/verdict_cache.h"

#include <sys/inotify.h>
#include <unistd.h>

#include <array>

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxFlakyRepositories = 1'024;
constexpr std::size_t kMaxBuildingTasks = 64;  // each holds a file open
constexpr std::chrono::milliseconds kVerdictWaitTick{50};

std::string flaky_key(const Job& job) {
  return job.item.namespace_name + " " + job.item.workspace.repository;
}

}  // namespace

std::optional<CheckRun> VerdictSlot::begin(const std::function<bool(const KnownVerdict&)>& serves,
                                           const std::function<bool()>& may_wait, std::string& by) {
  std::unique_lock lock(mutex_);
  for (const std::uint64_t ended = ended_;; changed_.wait_for(lock, kVerdictWaitTick)) {
    if (verdict_ && std::chrono::steady_clock::now() - verdict_->made < kVerdictAge && serves(*verdict_)) {
      by = verdict_->by;
      return verdict_->run;
    }
    // Checks that cannot use each other's verdicts run side by side.
    if (running_ == 0 || ended_ != ended || (ended_ > 0 && !verdict_) || !may_wait()) break;
  }
  ++running_;
  return std::nullopt;
}

void VerdictSlot::end(std::optional<KnownVerdict> verdict) {
  const std::lock_guard lock(mutex_);
  verdict_ = std::move(verdict);
  --running_;
  ++ended_;
  changed_.notify_all();
}

void VerdictSlot::forget() {
  const std::lock_guard lock(mutex_);
  verdict_.reset();
}

std::shared_ptr<const TestResults> VerdictSlot::tests() {
  const std::lock_guard lock(mutex_);
  return verdict_ ? verdict_->run.tests : nullptr;
}

void VerdictSlot::keep_tests(std::shared_ptr<const TestResults> tests) {
  const std::lock_guard lock(mutex_);
  verdict_.emplace().run.tests = std::move(tests);
}

VerdictCache::VerdictCache() : inotify_(::inotify_init1(IN_NONBLOCK | IN_CLOEXEC)) {}

std::shared_ptr<VerdictSlot> VerdictCache::slot(const std::string& key, const std::string& task) {
  const std::lock_guard lock(mutex_);
  if (const auto known = slots_.find(key); known != slots_.end()) return known->second;
  if (order_.size() >= kMaxVerdicts) {
    slots_.erase(order_.front());
    order_.pop_front();
  }
  order_.push_back(key);
  return slots_[key] = std::make_shared<VerdictSlot>(task);
}

void VerdictCache::make_room(const std::shared_ptr<VerdictSlot>& slot, std::size_t bytes) {
  const std::lock_guard lock(mutex_);
  with_tests_.emplace_back(slot, bytes);
  for (test_bytes_ += bytes; test_bytes_ > kMaxCachedTestBytes || with_tests_.size() > kMaxVerdicts;
       with_tests_.pop_front()) {
    if (const auto oldest = with_tests_.front().first.lock()) oldest->forget();
    test_bytes_ -= with_tests_.front().second;
  }
}

int VerdictCache::watch_reads(const std::string& path) const {
  return ::inotify_add_watch(inotify_.get(), path.c_str(), IN_ACCESS | IN_ONESHOT);
}

// The kernel removes a one-shot watch at its first event, so the events themselves are only thrown away.
bool VerdictCache::was_read(int watch) const {
  if (watch < 0) return true;
  const bool fired = ::inotify_rm_watch(inotify_.get(), watch) != 0;
  std::array<char, 4096> events{};
  while (::read(inotify_.get(), events.data(), events.size()) > 0) continue;
  return fired;
}

std::shared_ptr<const BuiltFiles> VerdictCache::built_by(const Job& job) {
  const std::string key = run_key(job) + "/" + job.item.task;
  const std::lock_guard lock(mutex_);
  for (const auto& [task, built] : built_) {
    if (task == key) return built;
  }
  return nullptr;
}

void VerdictCache::keep_built(const Job& job, std::shared_ptr<const BuiltFiles> built) {
  const std::string key = run_key(job) + "/" + job.item.task;
  const std::lock_guard lock(mutex_);
  std::erase_if(built_, [&](const auto& one) { return one.first == key; });
  if (built) built_.emplace_front(key, std::move(built));
  for (std::size_t i = 0, bytes = 0, count = 0; i < built_.size(); ++i) {
    bytes += built_[i].second->bytes();
    count += built_[i].second->count();
    if (i == kMaxBuildingTasks || bytes > kMaxBuiltBytes || count > kMaxBuiltEntries) built_.resize(i);
  }
}

bool VerdictCache::is_flaky(const std::string& repository) {
  const std::lock_guard lock(mutex_);
  return flaky_.contains(repository);
}

void VerdictCache::add_flaky(const std::string& repository) {
  const std::lock_guard lock(mutex_);
  if (flaky_.size() >= kMaxFlakyRepositories) flaky_.clear();
  flaky_.insert(repository);
}

bool VerdictCache::is_quick(std::string_view script) {
  const std::lock_guard lock(mutex_);
  return quick_.contains(std::hash<std::string_view>{}(script));
}

void VerdictCache::set_quick(std::string_view script, bool quick) {
  const std::lock_guard lock(mutex_);
  if (quick_.size() >= kMaxVerdicts) quick_.clear();
  const std::size_t hash = std::hash<std::string_view>{}(script);
  if (quick) {
    quick_.insert(hash);
  } else {
    quick_.erase(hash);
  }
}

std::string run_key(const Job& job) {
  return flaky_key(job) + " " + job.item.run + " " + std::to_string(job.item.workspace.run_created_ms);
}

bool has_been_flaky(const Job& job) {
  return job.host.verdicts != nullptr && job.host.verdicts->is_flaky(flaky_key(job));
}

void note_flaky(const Job& job) {
  if (job.host.verdicts != nullptr) job.host.verdicts->add_flaky(flaky_key(job));
}

}  // namespace ez::agents::checks
