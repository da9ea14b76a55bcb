#include "core/reopen.h"

namespace ez::core {
namespace {

// Those who wait for the task have one more to wait for.
void wait_again(Run& run, std::uint32_t definition) {
  for (const std::uint32_t dependent : run.definition().tasks[definition].dependents) {
    if (run.tasks[dependent].state == TaskState::kWaiting) ++run.tasks.write(dependent).missing;
  }
}

void reopen_group(Context& context, Run& run, std::uint32_t group) {
  if (run.tasks[group].state != TaskState::kExpanded) {
    move(context, run, group, TaskEvent::kReopen);
    Task& task = run.tasks.write(group);
    task.finished_ms = 0;
    task.done_index = 0;
    task.missing = 0;
    wait_again(run, group);
  }
  ++run.tasks.write(group).missing;
}

}  // namespace

void wait_for_task_again(Context& context, Run& run, std::uint32_t index) {
  if (run.tasks[index].instance == kNoInstance) {
    wait_again(run, run.tasks[index].definition);
  } else {
    reopen_group(context, run, run.tasks[index].definition);
  }
}

}  // namespace ez::core
