#include "checks/run/check_memory.h"

#include <sys/inotify.h>
#include <unistd.h>

#include <array>

#include "base/sha256.h"
#include "environments/key.h"
#include "sandbox/files.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxFlakyRepositories = 1'024;
constexpr std::size_t kMaxBuildingTasks = 64;  // each holds a file open
constexpr std::size_t kMaxQuickScripts = 2'048;

std::string flaky_key(const Job& job) {
  return job.item.namespace_name + " " + job.item.workspace.repository;
}

}  // namespace

CheckMemory::CheckMemory(const std::string& environments, decltype(MergeRequest::settle) merge_rules)
    : results(environments + "/results"),
      settle(std::move(merge_rules)),
      inotify_(::inotify_init1(IN_NONBLOCK | IN_CLOEXEC)) {
  std::ignore = remove_tree(environments + "/baselines");  // the cache of earlier versions
}

int CheckMemory::watch_reads(const std::string& path) const {
  return ::inotify_add_watch(inotify_.get(), path.c_str(), IN_ACCESS | IN_ONESHOT);
}

// The kernel removes a one-shot watch at its first event, so the events themselves are only thrown away.
bool CheckMemory::was_read(int watch) const {
  if (watch < 0) return true;
  const bool fired = ::inotify_rm_watch(inotify_.get(), watch) != 0;
  std::array<char, 4096> events{};
  while (::read(inotify_.get(), events.data(), events.size()) > 0) continue;
  return fired;
}

std::shared_ptr<const BuiltFiles> CheckMemory::built_by(const Job& job) {
  const std::string key = run_key(job) + "/" + job.item.task;
  const std::lock_guard lock(mutex_);
  for (const auto& [task, built] : built_) {
    if (task == key) return built;
  }
  return nullptr;
}

void CheckMemory::keep_built(const Job& job, std::shared_ptr<const BuiltFiles> built) {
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

bool CheckMemory::is_flaky(const std::string& repository) {
  const std::lock_guard lock(mutex_);
  return flaky_.contains(repository);
}

void CheckMemory::add_flaky(const std::string& repository) {
  const std::lock_guard lock(mutex_);
  if (flaky_.size() >= kMaxFlakyRepositories) flaky_.clear();
  flaky_.insert(repository);
}

bool CheckMemory::is_quick(std::string_view script) {
  const std::lock_guard lock(mutex_);
  return quick_.contains(std::hash<std::string_view>{}(script));
}

void CheckMemory::set_quick(std::string_view script, bool quick) {
  const std::lock_guard lock(mutex_);
  if (quick_.size() >= kMaxQuickScripts) quick_.clear();
  const std::size_t hash = std::hash<std::string_view>{}(script);
  if (quick) {
    quick_.insert(hash);
  } else {
    quick_.erase(hash);
  }
}

const std::string& build_stamp() {
  static const std::string stamp = environments::file_stamp("/proc/self/exe");
  return stamp;
}

std::string run_key(const Job& job) {
  return sha256_hex(build_stamp() + " " + flaky_key(job) + " " + job.item.run + " " +
                    std::to_string(job.item.workspace.run_created_ms));
}

bool has_been_flaky(const Job& job) {
  return job.host.memory != nullptr && job.host.memory->is_flaky(flaky_key(job));
}

void note_flaky(const Job& job) {
  if (job.host.memory != nullptr) job.host.memory->add_flaky(flaky_key(job));
}

}  // namespace ez::agents::checks
