#include "engine/selection/remaining.h"

#include <cmath>

#include "core/run_plan.h"
#include "orchestration/dag.h"

namespace ez::engine {

std::uint32_t open_instances(const core::Run& run, std::uint32_t definition) {
  const core::Task& task = run.tasks[definition];
  if (core::is_terminal(task.state)) return 0;
  return task.state == core::TaskState::kExpanded ? task.missing : 1;
}

Remaining::Remaining(const core::State& state, const core::Run& run, std::int64_t now_ms)
    : run_(run), now_ms_(now_ms) {
  const auto& tasks = run.definition().tasks;
  for (std::uint32_t i = 0; i < tasks.size(); ++i) {
    if (!tasks[i].prompt) continue;
    paid_tasks_ += open_instances(run, i);
    all_paid_tasks_ += std::max(1U, open_instances(run, i));
  }
  if (run.deadline_ms == 0) return;
  paths_.resize(tasks.size());
  const std::vector<std::uint32_t> order = orchestration::topological_order(tasks);
  for (auto at = order.rbegin(); at != order.rend(); ++at) {
    const orchestration::Task& task = tasks[*at];
    const double open = open_instances(run, *at);
    if (open == 0) continue;
    Path& path = paths_[*at];
    for (const std::uint32_t next : task.dependents) {
      path.rounds = std::max(path.rounds, paths_[next].rounds);
      path.other_hours = std::max(path.other_hours, paths_[next].other_hours);
    }
    const double rounds = task.max_parallel == 0 ? 1 : std::ceil(open / task.max_parallel);
    if (task.prompt) {
      path.rounds += rounds;
    } else {
      path.other_hours += rounds * to_hours(core::usual_duration(state, run, *at).ms);
    }
  }
  // For forecasts: a task that still waits shares the time with what it waits for.
  for (const std::uint32_t index : order) {
    for (const std::uint32_t before : tasks[index].dependencies) {
      if (paths_[before].rounds >= paths_[index].rounds) paths_[index] = paths_[before];
    }
  }
}

double Remaining::room_usd(std::int64_t spent_microusd) const {
  if (run_.budget_microusd == 0) return selection::kUnlimited;
  const double left_usd = to_usd(run_.budget_microusd - run_.cost_microusd + spent_microusd);
  return selection::money_share(left_usd, static_cast<double>(paid_tasks_)) - to_usd(spent_microusd);
}

double Remaining::room_hours(std::uint32_t definition, double quickest_hours, std::int64_t places) const {
  if (paths_.empty()) return selection::kUnlimited;
  const Path& path = paths_[definition];
  const double rounds = std::max(path.rounds, static_cast<double>(paid_tasks_) / static_cast<double>(places));
  return selection::time_share(to_hours(run_.deadline_ms - now_ms_) - path.other_hours, rounds,
                               quickest_hours);
}

}  // namespace ez::engine
