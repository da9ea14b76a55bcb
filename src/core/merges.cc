#include "core/merges.h"

#include <utility>

#include "core/ready.h"

namespace ez::core {

void queue_merge(Context& context, Run& run, std::uint32_t index) {
  if (run.tasks[index].state != TaskState::kMergeQueued) {
    move(context, run, index, TaskEvent::kQueueMerge);
    if (std::find(run.merge_queue.begin(), run.merge_queue.end(), index) == run.merge_queue.end()) {
      run.merge_queue.push_back(index);
    }
  }
  if (run.merge_queue.front() != index) return;
  run.tasks.write(index).ready_ms = context.now_ms;
  move(context, run, index, TaskEvent::kEnqueueMerge);
  if (run.state != RunState::kPaused) {
    push_ready(context.state, run, index);
    context.effects.ready_grew = true;
  }
}

void leave_merge_queue(Context& context, Run& run, std::uint32_t index) {
  const auto place = std::find(run.merge_queue.begin(), run.merge_queue.end(), index);
  if (place == run.merge_queue.end()) return;
  const bool front = place == run.merge_queue.begin();
  run.merge_queue.erase(place);
  if (front && !run.merge_queue.empty()) queue_merge(context, run, run.merge_queue.front());
}

void keep_landing(Run& run, Task& task) {
  if (task.get().landing_head.empty()) return;
  TaskDetail& detail = task.edit();
  run.head = detail.head = std::exchange(detail.landing_head, {});
  detail.head_index = 0;
  if (!detail.landing_branch.empty()) run.branch = std::exchange(detail.landing_branch, {});
}

}  // namespace ez::core
