#include "api/live_agents.h"

namespace ez::api {
namespace {

constexpr std::int64_t kLiveAgentMs = 60'000;
constexpr std::size_t kMaxHeldCalls = 64;  // of one lease

}  // namespace

bool LiveAgents::renew(Fence fence, Report report) {
  std::unique_lock lock(mutex_);
  const std::int64_t now = clock_.now_ms();
  if (now - swept_ms_ > kLiveAgentMs) {
    swept_ms_ = now;
    std::erase_if(records_, [now](const auto& each) { return now - each.second.seen_ms > kLiveAgentMs; });
  }
  Record& record = records_[fence];
  record.report = std::move(report);
  record.seen_ms = now;
  if (record.holds()) return !record.held.empty();
  const std::vector<Refuse> held = std::exchange(record.held, {});
  lock.unlock();
  for (const Refuse& refuse : held) refuse();
  return false;
}

void LiveAgents::told(Fence fence, std::int64_t number) {
  const std::lock_guard lock(mutex_);
  if (const auto found = records_.find(fence); found != records_.end()) found->second.told = number;
}

void LiveAgents::forget(Fence fence) {
  const std::lock_guard lock(mutex_);
  records_.erase(fence);
}

std::optional<LiveAgents::Report> LiveAgents::find(Fence fence) const {
  const std::lock_guard lock(mutex_);
  const auto found = records_.find(fence);
  return found == records_.end() ? std::nullopt : std::optional(found->second.report);
}

bool LiveAgents::hold(Fence fence, Refuse refuse) {
  std::unique_lock lock(mutex_);
  const auto found = records_.find(fence);
  if (found == records_.end() || !found->second.holds()) return false;
  if (found->second.held.size() < kMaxHeldCalls) {
    found->second.held.push_back(std::move(refuse));
  } else {
    lock.unlock();
    refuse();
  }
  return true;
}

void LiveAgents::add_silent(Value& view, const core::Run& run) const {
  const std::lock_guard lock(mutex_);
  if (records_.empty() || run.counts[static_cast<int>(core::TaskState::kRunning)] == 0) return;
  Value silent;
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    if (!run.tasks[i].fence.valid()) continue;
    const auto found = records_.find(run.tasks[i].fence);
    if (found != records_.end() && !found->second.report.silence.empty())
      silent.push(Value::Map{{"task", run.key_of(run.tasks[i])}, {"reason", found->second.report.silence}});
  }
  if (!silent.is_null()) view.set("silent", std::move(silent));
}

}  // namespace ez::api
