#include "api/goal_progress.h"

#include <algorithm>

#include "core/command.pb.h"
#include "core/effort.h"
#include "core/merge_line.h"
#include "core/outage_view.h"

namespace ez::api {
namespace {

// An outage that names no task, such as a sleep, has held up all.
std::int64_t time_at_work_ms(const core::Run& run, const std::string& task, std::int64_t from_ms,
                             std::int64_t to_ms) {
  if (from_ms == 0) return 0;
  std::int64_t ms = to_ms - from_ms;
  for (int i = 0; run.outages && i < run.outages->entries_size(); ++i) {
    const auto& outage = run.outages->entries(i);
    if (outage.tasks_size() > 0 && std::count(outage.tasks().begin(), outage.tasks().end(), task) == 0)
      continue;
    const std::int64_t end_ms =
        outage.waiters_size() > 0 ? to_ms : std::min<std::int64_t>(to_ms, outage.seen_ms());
    ms -= std::max<std::int64_t>(end_ms - std::max<std::int64_t>(from_ms, outage.since_ms()), 0);
  }
  return std::max<std::int64_t>(ms, 0);
}

planning::StepProgress progress_of_step(const core::Run& run, std::uint32_t index, std::int64_t now_ms) {
  const core::Task& task = run.tasks[index];
  const std::string id = run.key_of(task);
  const core::TaskEffort effort = core::effort_of(run, index);
  const bool is_done = task.state == core::TaskState::kSucceeded;
  planning::StepProgress step;
  step.spent.microusd = effort.microusd - effort.unconfirmed_microusd;
  step.is_sample = is_done && !task.seeded && task.started_ms >= run.created_ms;
  if (is_done || task.state == core::TaskState::kRunning || core::is_in_merge_queue(task.state))
    step.spent.ms = time_at_work_ms(run, id, task.started_ms, is_done ? task.finished_ms : now_ms);
  for (const core::AttemptRecord& attempt : task.get().attempts) {
    step.spent.ms += time_at_work_ms(run, id, attempt.started_ms, attempt.finished_ms);
    if (attempt.started_ms < run.created_ms) step.is_sample = false;  // an earlier run has paid for it
  }
  std::int64_t until_ms = task.state == core::TaskState::kBackoff ? task.due_ms : 0;
  if (const auto found = core::find_outage_waiter(run, id))
    until_ms = run.outages->entries(found->entry).waiters(found->waiter).until_ms();
  step.wait_ms = std::max<std::int64_t>(until_ms - now_ms, 0);
  return step;
}

}  // namespace

std::vector<planning::StepProgress> progress_of_steps(const core::Run& run, std::int64_t now_ms) {
  std::vector<planning::StepProgress> steps(std::min<std::size_t>(run.goal->steps.size(), run.tasks.size()));
  for (std::uint32_t i = 0; i < steps.size(); ++i) steps[i] = progress_of_step(run, i, now_ms);
  return steps;
}

}  // namespace ez::api
