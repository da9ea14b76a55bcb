// Tasks whose agent is chosen for each attempt. Such a task becomes ready without an agent type and without a
// reserve, and stands in State::unchosen; the leader decides (engine/selection) by the command select_agents;
// from then on it is a ready task like any other. apply() keeps the books and computes no estimate.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/progress.h"

namespace ez::core {

namespace pb {
class ReportResult;
}

// The two parts of "type/model".
[[nodiscard]] std::string type_part(std::string_view agent);
[[nodiscard]] std::string model_part(std::string_view agent);

[[nodiscard]] bool selects_agent(const Run& run, const orchestration::Task& definition);
[[nodiscard]] bool selects_any(const Run& run);
// Neither a choice nor a person has replaced the agent of its definition.
[[nodiscard]] inline bool has_defined_agent(const Task& task) {
  return !task.get().selection && task.get().named_agent.empty();
}
[[nodiscard]] bool is_unchosen(const Task& task);
[[nodiscard]] bool runs_baseline(const Task& task);
// What its chosen attempt may cost; 0 while there is none.
[[nodiscard]] std::int64_t chosen_reserve(const Task& task);
// Who does the task now, or did it last: what its definition says, with the choice laid over it.
[[nodiscard]] orchestration::AgentNeed agent_need(const Run& run, const Task& task);
// The class of those agents; nullopt while it has none.
[[nodiscard]] std::optional<ClassId> find_class(const State& state, const Run& run, const Task& task);

// The task's own copy of its record, to be changed at once. It must not stand among the ready ones.
[[nodiscard]] pb::Selection& edit_selection(Task& task);
// Before it becomes ready: the next choice is open.
void open_selection(Task& task);
// A person wants it tried again: all agents may.
void retry_selection(Task& task);

// selection_end.cc. The attempt has ended, and so has its lease. True: the task is on its way to the next
// agent; false: it goes on as any task does.
[[nodiscard]] bool end_selected_attempt(Context& context, Run& run, const Lease& lease,
                                        const pb::ReportResult& result, const TaskError& error);

// selection_view.cc: `selection` of a task in the API, and the same in a few sentences.
[[nodiscard]] Value selection_view(const pb::Selection& selection);
[[nodiscard]] std::string selection_text(const pb::Selection& selection);

}  // namespace ez::core
