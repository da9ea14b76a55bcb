// What the work items of a goal's jobs and judges have beyond those of other steps.
#pragma once

#include "core/goal_run.h"
#include "protocol/work_item.h"

namespace ez::engine {

// Does nothing for other steps.
void add_job_work(protocol::WorkItem& item, protocol::GoalWork& work, const core::Run& run,
                  std::uint32_t task);
// Those that hold, and whose verdict a merge renews by the project's tests.
[[nodiscard]] Value::List watched_requirements(const orchestration::goals::Goal& goal);

}  // namespace ez::engine
