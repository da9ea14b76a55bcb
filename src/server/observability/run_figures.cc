#include "observability/run_figures.h"

#include <algorithm>

namespace ez::observability {

RunFigures run_figures(const core::Run& run) {
  RunFigures out;
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    const core::Task& task = run.tasks[i];
    if (task.seeded || !task.agent.valid()) continue;
    const core::TaskDetail& detail = task.get();
    for (const core::AttemptRecord& record : detail.attempts) {
      ++out.attempts;
      if (!record.error.code.empty()) ++out.failed_attempts;
      if (record.started_ms > 0)
        out.discarded_ms += std::max<std::int64_t>(0, record.finished_ms - record.started_ms);
    }
    const bool succeeded = task.state == core::TaskState::kSucceeded;
    if (succeeded && !detail.head.empty()) out.merge_ms.push_back(task.finished_ms - task.scheduled_ms);
    if (task.started_ms == 0 || (!detail.attempts.empty() && detail.attempts.back().number >= task.attempt))
      continue;
    ++out.attempts;
    // It became ready once more when its merge was due.
    const std::int64_t end_ms = task.ready_ms > task.started_ms ? task.ready_ms : task.finished_ms;
    (succeeded ? out.kept_ms : out.discarded_ms) += std::max<std::int64_t>(0, end_ms - task.started_ms);
  }
  return out;
}

}  // namespace ez::observability
