#include "core/effort.h"

#include <algorithm>

#include "core/goal_run.h"

namespace ez::core {
namespace {

constexpr std::uint64_t kEffortMemory = 20;  // steps

}  // namespace

std::string effort_key(const Run& run, const goals::Step& step) {
  const std::string_view kind = step.role != goals::Role::kWork ? to_text(step.role)
                                : step.size.empty()             ? std::string_view("medium")
                                                                : std::string_view(step.size);
  return run.workflow->namespace_name + " " + step.agent + " " + std::string(kind);
}

TaskEffort effort_of(const Run& run, std::uint32_t index) {
  const Task& task = run.tasks[index];
  TaskEffort effort;
  if (task.state == TaskState::kSucceeded) effort.ms = task.finished_ms - task.started_ms;
  for (const AttemptRecord& attempt : task.get().attempts)
    effort.ms += attempt.finished_ms - attempt.started_ms;
  if (!run.costs) return effort;
  CostKey first;
  first.task = index;
  for (auto line = run.costs->lower_bound(first); line != run.costs->end() && line->first.task == index;
       ++line) {
    effort.microusd += line->second.microusd;
    effort.unconfirmed_microusd += unconfirmed_part(line->first, line->second);
  }
  return effort;
}

void note_effort(State& state, const Run& run, std::uint32_t index) {
  const Task& task = run.tasks[index];
  const goals::Step& step = run.goal->steps[index];
  const bool has_worked = task.state == TaskState::kSucceeded ||
                          (task.state == TaskState::kFailed && task.get().error.code == "VERIFY_FAILED");
  if (step.agent.empty() || !has_worked) return;
  const std::string key = effort_key(run, step);
  auto& efforts = state.experience.efforts;
  if (efforts.size() >= kMaxExperiences && !efforts.contains(key)) return;
  const TaskEffort effort = effort_of(run, index);
  UsualEffort& usual = efforts[key];
  const auto weight = static_cast<std::int64_t>(std::min(++usual.count, kEffortMemory));
  usual.microusd += (effort.microusd - usual.microusd) / weight;
  usual.ms += (effort.ms - usual.ms) / weight;
}

}  // namespace ez::core
