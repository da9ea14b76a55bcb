#include "core/goal_sync.h"

#include "base/json.h"
#include "config/repository_source.h"
#include "orchestration/goal/sync.h"

namespace ez::core {

void follow_sources(const Context& context, const Run& run, goals::Goal& goal, Value sources) {
  if (context.semantics < kLongGoalSemantics) return;
  if (sources.is_null()) sources.set("base", run.base.empty() ? "HEAD" : run.base);
  // Later, another branch may be checked out.
  const bool needs_name = sources.string_or("base", "") == "HEAD" && !goal.publishes &&
                          !config::is_repository_address(run.repository);
  goals::start_sync(goal, run.branch, sources, needs_name || run.definition().branch.has_value());
}

bool is_sync(const Run& run, std::uint32_t index) {
  const goals::Step* step = step_of(run, index);
  return step != nullptr && step->role == goals::Role::kSync;
}

bool is_forced_sync(const Run& run, std::uint32_t index) {
  return is_sync(run, index) &&
         goals::is_forced(*run.goal, index, parsed_or_null(run.tasks[index].get().output));
}

void note_goal_landing(const Context& context, Run& run, std::uint32_t index, bool branch_has_commits) {
  const bool forced = is_forced_sync(run, index);
  if (context.semantics < kLongGoalSemantics || !run.goal || (!forced && !branch_has_commits)) return;
  const auto goal = std::make_shared<goals::Goal>(*run.goal);
  if (forced) goals::await_new_verdicts(*goal);
  if (branch_has_commits) goals::note_branch_commits(*goal);
  run.goal = goal;
}

std::string merged_base_of(const Run& run) {
  for (std::uint32_t i = run.goal ? run.tasks.size() : 0; i-- > 0;) {
    const Task& task = run.tasks[i];
    if (is_sync(run, i) && !task.get().head.empty() &&
        parsed_or_null(task.get().output).string_or("kind", "") == "base")
      return task.get().commit;
  }
  return "";
}

Value goal_base_view(const Run& run) {
  const goals::Source* base = goals::base_of(*run.goal);
  if (base == nullptr) return {};
  return Value::Map{{"name", base->name},
                    {"commit", base->merged.empty() ? Value() : Value(base->merged)},
                    {"problem", base->problem.empty() ? Value() : Value(base->problem)}};
}

}  // namespace ez::core
