#include "core/selection.h"

#include "core/auction.h"
#include "core/selection.pb.h"

namespace ez::core {

std::string type_part(std::string_view agent) { return std::string(agent.substr(0, agent.find('/'))); }

std::string model_part(std::string_view agent) {
  const std::size_t slash = agent.find('/');
  return std::string(slash == std::string_view::npos ? "" : agent.substr(slash + 1));
}

bool selects_agent(const Run& run, const orchestration::Task& definition) {
  if (!run.plan || !definition.prompt) return false;
  if (definition.automatic || !run.plan->terms().agent().empty()) return true;
  return (run.plan->terms().optimizer() || run.definition().optimizer) && definition.agent.model.empty();
}

bool selects_any(const Run& run) {
  const auto& tasks = run.definition().tasks;
  return run.plan &&
         std::any_of(tasks.begin(), tasks.end(), [&](const auto& task) { return selects_agent(run, task); });
}

bool is_unchosen(const Task& task) {
  const auto& selection = task.get().selection;
  return selection && task.state == TaskState::kReady && selection->stage() == pb::Selection::OPEN;
}

bool runs_baseline(const Task& task) {
  return task.get().selection && task.get().selection->stage() == pb::Selection::BASELINE;
}

std::int64_t chosen_reserve(const Task& task) {
  const pb::Selection& selection = *task.get().selection;
  if (selection.stage() != pb::Selection::CHOSEN || selection.choices().empty()) return 0;
  return selection.choices().rbegin()->reserve_microusd();
}

orchestration::AgentNeed agent_need(const Run& run, const Task& task) {
  if (runs_baseline(task)) return {};
  orchestration::AgentNeed need = run.definition_of(task).agent;
  if (const pb::Bid* contract = contract_of(task)) {
    need.type = contract->type();
    need.capabilities = with_bidder(std::move(need.capabilities), contract->worker());
  } else if (const auto& selection = task.get().selection) {
    need.type = selection->agent().empty() ? orchestration::kAutoType : type_part(selection->agent());
    need.model = model_part(selection->agent());
  } else if (const std::string& named = task.get().named_agent; !named.empty()) {
    need.type = type_part(named);
    need.model = model_part(named);
  }
  return need;
}

std::optional<ClassId> find_class(const State& state, const Run& run, const Task& task) {
  if (has_defined_agent(task)) return run.workflow->classes[task.definition];
  if (is_unchosen(task)) return std::nullopt;
  const orchestration::AgentNeed need = agent_need(run, task);
  const auto found = state.class_ids.find(class_key(need.type, need.capabilities));
  return found == state.class_ids.end() ? std::nullopt : std::optional(found->second);
}

pb::Selection& edit_selection(Task& task) {
  TaskDetail& detail = task.edit();
  const auto selection = std::make_shared<pb::Selection>();
  if (detail.selection) *selection = *detail.selection;
  detail.selection = selection;
  return *selection;
}

void open_selection(Task& task) {
  pb::Selection& selection = edit_selection(task);
  // Nothing came of that choice.
  if (selection.stage() == pb::Selection::CHOSEN) selection.mutable_choices()->RemoveLast();
  selection.set_stage(pb::Selection::OPEN);
  selection.clear_agent();
}

void retry_selection(Task& task) {
  pb::Selection& selection = edit_selection(task);
  selection.clear_refused();
  selection.clear_unusable();
  selection.clear_bids();
  selection.clear_closes_ms();
  selection.clear_spent_microusd();
  selection.set_retried(true);
}

}  // namespace ez::core
