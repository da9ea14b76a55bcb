#include "core/batch_wait.h"

#include <algorithm>

#include "core/each_budget.h"
#include "core/goal_run.h"
#include "core/merge_line.h"
#include "orchestration/goal/jobs.h"
#include "orchestration/goal/waves.h"

namespace ez::core {
namespace {

constexpr std::int64_t kLeastBatchWaitMs = 15'000;
constexpr std::int64_t kMostBatchWaitMs = 300'000;
constexpr std::int64_t kWaitsPerCheck = 20;  // so the gate takes a twentieth of a core

}  // namespace

bool waits_for_batch(const Run& run, std::uint32_t index, std::int64_t now_ms) {
  using enum TaskState;
  const Task& task = run.tasks[index];
  if (task.state != kMergeReady || !merges_in_batches(run, task)) return false;
  const bool by_items = is_priced_by_items(run);
  // A throttled item may wait for the place or the money of this one.
  if (!by_items && run.counts[static_cast<int>(kThrottled)] > 0) return false;
  const std::int64_t check_ms = run.queue_record ? run.queue_record->check_ms() : 0;
  const std::int64_t longest =
      by_items || (run.goal && goals::has_jobs(*run.goal))
          ? kMostBatchWaitMs
          : std::clamp(kWaitsPerCheck * check_ms, kLeastBatchWaitMs, kMostBatchWaitMs);
  if (now_ms - place_of(task).queued_ms() >= longest) return false;
  for (std::uint32_t i = 0; run.goal && i < std::min<std::size_t>(run.goal->steps.size(), run.tasks.size());
       ++i) {
    const TaskState state = run.tasks[i].state;
    const goals::Step& step = run.goal->steps[i];
    const bool writes = step.judges || step.role == goals::Role::kTests ||
                        (step.role == goals::Role::kCheck && state != kWaiting);
    if ((writes || goals::is_of_wave(step)) && (state == kRunning || state == kReady)) return true;
  }
  const Task& group = run.tasks[task.definition];
  for (std::uint32_t i = 0; i < group.child_count; ++i) {
    const TaskState state = run.tasks[group.first_child + i].state;
    if (state == kRunning || state == kReady) return true;
  }
  return false;
}

}  // namespace ez::core
