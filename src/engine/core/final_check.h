// The final check: a run does not succeed while the check of a merged task is red on its final tree
// (docs/workflows/merge-queue.md).
//
// It begins when no task that may change the tree is open. The distinct checks are leased side by side,
// each as a merge of the task that has it; that task stays succeeded. A red check reopens the task whose
// merge broke it, and everything begins again when that task is over. Tasks that only use the tree wait
// meanwhile.
#pragma once

#include <string>
#include <vector>

#include "core/progress.h"

namespace ez::core {

namespace pb {
class ReportResult;
}  // namespace pb

// The tasks that write, but for compensations and those that follow a pull request.
[[nodiscard]] std::vector<std::uint32_t> find_authors(const orchestration::Workflow& workflow);

// Checks are left to run, or one is being repaired.
[[nodiscard]] inline bool is_checking(const Run& run) {
  return run.final_check && !run.final_check->pending.empty();
}
[[nodiscard]] bool is_repairing(const Run& run, const Task& task);
// The task may not begin yet, although its dependencies are complete.
[[nodiscard]] bool waits_for_final_check(const Run& run, std::uint32_t index);
// Whether a red check of that task keeps the run from succeeding. In older logs it may be only a warning.
[[nodiscard]] bool is_check_binding(const Run& run, const Task& task, std::uint32_t semantics);
// Equal for tasks whose checks get the same sandbox, environment and secrets.
[[nodiscard]] std::string check_surroundings(const orchestration::Task& definition);
// Equal where that script is the same command in the same place. `surroundings`: the task's own.
[[nodiscard]] std::string check_identity(const Run& run, const Task& task,
                                         const std::optional<Template>& check,
                                         const std::string& surroundings);
// Whether a script may behave differently in another task that has the same variables.
[[nodiscard]] bool depends_on_task(std::string_view script);

// For settle(): begins the check when it is due, and goes on after a repair. May fail the run.
void advance_final_check(Context& context, Run& run);
// The task's check is given to that agent.
[[nodiscard]] Lease lease_final_check(Context& context, Run& run, std::uint32_t index, AgentId agent);
// The lease has ended with that result. `lost`: because its agent did.
void end_final_check(Context& context, Run& run, std::uint32_t index, const pb::ReportResult& result,
                     bool lost);
void time_out_final_check(Context& context, Run& run, std::uint32_t index);
// A person agrees that the check which the paused task broke is outdated.
void waive_broken_check(Context& context, Run& run, std::uint32_t index, const std::string& principal);
// As if it had not begun; verdicts are kept. Call release_held_tasks() when the run goes on.
void stop_final_check(Context& context, Run& run);
void release_held_tasks(Context& context, const Run& run);

// During a repair: "the check of price fails on the final tree".
[[nodiscard]] std::string broken_check_text(const Run& run);
// docs/formats/proof.md has the members. Null: it has none.
[[nodiscard]] Value final_verdict(const Task& task);
// Null: it has not begun.
[[nodiscard]] Value final_check_view(const Run& run);

}  // namespace ez::core
