#include "core/auction.h"
#include "core/budget.h"
#include "core/commands/command.h"
#include "core/outcomes.h"
#include "core/ready.h"
#include "core/selection.h"

namespace ez::core {
namespace {

using AgentDecision = pb::SelectAgents::Decision;

void keep_choice(Task& task, pb::Selection& selection, const AgentDecision& decision) {
  auto& choices = *selection.mutable_choices();
  if (choices.size() >= static_cast<int>(kMaxAttemptRecords)) choices.DeleteSubrange(0, 1);
  *choices.Add() = decision.choice();
  choices.rbegin()->set_attempt(task.attempt + 1);
  selection.set_check(decision.check());
}

void take_choice(Run& run, Task& task, const AgentDecision& decision) {
  const pb::Choice& choice = decision.choice();
  const std::int64_t reserve = choice.reserve_microusd();
  if (choice.starters() == 0 || choice.starters() > static_cast<std::uint32_t>(choice.agents_size()) ||
      reserve < 0)
    return;
  if (run.budget_microusd != 0 && reserve > 0) {
    if (reserve > run.budget_microusd - run.cost_microusd - run.reserved_microusd) return;
    task.reserve_microusd = reserve;
    task.held |= kBudgetBit;
    run.reserved_microusd += reserve;
  }
  pb::Selection& selection = edit_selection(task);
  keep_choice(task, selection, decision);
  selection.set_stage(pb::Selection::CHOSEN);
  selection.set_agent(choice.agents(0).agent());
}

// The task stays ready, for other agents.
void redirect_task(Context& context, Run& run, std::uint32_t index, const AgentDecision& decision) {
  erase_ready(context.state, run, index);
  Task& task = run.tasks.write(index);
  if (decision.action() == AgentDecision::CHOOSE) {
    take_choice(run, task, decision);
  } else if (decision.action() == AgentDecision::BASELINE) {
    pb::Selection& selection = edit_selection(task);
    selection.set_stage(pb::Selection::BASELINE);
    selection.set_baseline_key(decision.baseline_key());
    selection.set_baseline_commit(decision.baseline_commit());
  } else if (decision.action() == AgentDecision::CALL_FOR_BIDS) {
    pb::Selection& selection = edit_selection(task);
    selection.set_check(decision.check());
    selection.set_closes_ms(context.now_ms + run.definition_of(task).auction_ms);
  } else {
    if (decision.action() == AgentDecision::LAPSE) lapse_contract(context, run, task);
    drop_reserve(run, task);
    task.held &= static_cast<std::uint8_t>(~kBudgetBit);
    context.freed_keys.push_back(budget_key(run.id));
    open_selection(task);
  }
  if (!is_unchosen(task)) context.state.experience.types.insert(agent_need(run, task).type);
  push_ready(context.state, run, index);
  context.effects.ready_grew = true;
}

void give_task_up(Context& context, Run& run, std::uint32_t index, const AgentDecision& decision) {
  Task& task = run.tasks.write(index);
  const pb::Selection& before = *task.get().selection;
  TaskError error{"BUDGET_EXCEEDED", decision.choice().reason(), true};
  if (!before.refused().empty() || !before.unusable().empty())
    error = {task.get().error.code, task.get().error.message + "; " + error.message, true};
  keep_choice(task, edit_selection(task), decision);
  if (run.definition_of(task).on_failure != orchestration::OnFailure::kPause)
    return fail_task(context, run, index, std::move(error));
  task.edit().error = std::move(error);
  release_places(context.state, run, task, index, context.freed_keys);
  move(context, run, index, TaskEvent::kPause);
}

void ask_for_money(Context& context, Run& run, const AgentDecision& decision) {
  // The budget may have been raised since the leader looked.
  if (run.budget_microusd == 0 || run.budget_microusd != decision.budget_microusd()) return;
  auto plan = std::make_shared<pb::RunPlan>(*run.plan);
  plan->set_asked_at_microusd(run.budget_microusd);
  run.plan = std::move(plan);
  exceed_budget(context, run, {"BUDGET_EXCEEDED", decision.choice().reason()});
}

void carry_out_decision(Context& context, const AgentDecision& decision) {
  Run* run = context.state.write_run(RunId{decision.run()});
  if (run == nullptr || run->state != RunState::kRunning) return;
  const std::uint32_t index = run->find(decision.task());
  if (index == UINT32_MAX) return;
  const Task& task = run->tasks[index];
  if (task.state != TaskState::kReady || !task.get().selection || task.attempt != decision.attempt() ||
      is_unchosen(task) ==
          (decision.action() == AgentDecision::REOPEN || decision.action() == AgentDecision::LAPSE))
    return;
  if (decision.action() == AgentDecision::GIVE_UP) {
    give_task_up(context, *run, index, decision);
  } else if (decision.action() == AgentDecision::ASK_FOR_MONEY) {
    ask_for_money(context, *run, decision);
  } else {
    redirect_task(context, *run, index, decision);
  }
  settle(context, *run);
  if (!context.family.empty()) settle_families(context);
}

}  // namespace

void apply_select_agents(Context& context, const pb::SelectAgents& command) {
  Experience& experience = context.state.experience;
  store_facts(experience, command);
  if (command.revision() != experience.revision || command.learned() > experience.verdicts.size()) return;
  ++experience.revision;
  store_lessons(experience, command);
  experience.verdicts.erase(experience.verdicts.begin(), experience.verdicts.begin() + command.learned());
  for (const pb::AgentScore& score : command.scores()) {
    const Experience::ScoreKey key{score.namespace_(), score.agent()};
    if (experience.scores.size() < kMaxExperiences || experience.scores.contains(key))
      experience.scores[key] = std::make_shared<pb::AgentScore>(score);
  }
  for (const AgentDecision& decision : command.decisions()) carry_out_decision(context, decision);
}

}  // namespace ez::core
