// The run of a goal (orchestration/goal/goal.h). Its workflow is its own: the expansion of the registered one
// by the goal's steps. A change of plan is a move to the next expansion, inside the command that caused it,
// so the log has the old plan or the new one.
#pragma once

#include <optional>

#include "core/progress.h"
#include "orchestration/goal/course.h"

namespace ez::core {

namespace pb {
class ReportResult;
}  // namespace pb

namespace goals = orchestration::goals;

// For a run of a workflow with `goal` that has no tasks yet. `earlier` as in goals::start_goal(),
// `sources` as in goals::start_sync().
[[nodiscard]] Status open_goal(const Context& context, Run& run, const Value& earlier,
                               const Value& sources = {});
// The same for a run that is read.
[[nodiscard]] Status restore_goal(Run& run, const std::string& stored);
// After either, before the run becomes a live one.
void intern_goal_classes(State& state, Run& run);

[[nodiscard]] goals::Moment moment_of(const Run& run, std::int64_t now_ms);
[[nodiscard]] goals::Moment moment_of(const Run& run, const Context& context);
// Null for a task of another run, and for those of `publish`.
[[nodiscard]] const goals::Step* step_of(const Run& run, std::uint32_t index);
// Whether the tasks that depend on this one may begin. In a goal they wait for the planner when it has
// failed.
[[nodiscard]] bool releases_dependents(const Run& run, std::uint32_t index);

// At the end of an attempt: takes its findings, and says why it has failed although its worker says
// otherwise.
[[nodiscard]] std::optional<TaskError> judge_goal_attempt(const Context& context, Run& run,
                                                          std::uint32_t index,
                                                          const pb::ReportResult& result);
// The run's tasks follow that goal from now on. Call settle() afterwards.
void set_goal(Context& context, Run& run, goals::Goal goal);
// For settle(). Whether anything has changed.
[[nodiscard]] bool advance_goal(Context& context, Run& run);
// The run is over, however that came.
void close_goal(Run& run);

// WRONG_STATE for a goal: its tasks are the plan's.
[[nodiscard]] Status refuse_for_goal(const Run& run);

}  // namespace ez::core
