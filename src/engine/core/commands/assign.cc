#include <algorithm>

#include "core/auction.h"
#include "core/budget.h"
#include "core/commands/command.h"
#include "core/final_check.h"
#include "core/merge_leases.h"
#include "core/ready.h"
#include "core/selection.h"
#include "core/subscription.h"

namespace ez::core {
namespace {

// What the resolver of a merge may cost in a run without a budget.
std::int64_t resolver_budget(const orchestration::Task& definition) {
  return definition.resolver ? definition.resolver->budget_microusd.value_or(kNoReserve) : kNoReserve;
}

// The ability class of a task that the agent may take now.
std::optional<ClassId> takeable(const State& state, const Agent& agent, const Run& run, std::uint32_t index) {
  if (run.state != RunState::kRunning || index >= run.tasks.size()) return std::nullopt;
  const Task& task = run.tasks[index];
  const std::optional<ClassId> found = task.state == TaskState::kReady ? find_class(state, run, task)
                                       : task.waits_for_merger()       ? find_merge_class(state, run, task)
                                                                       : std::nullopt;
  if (!found) return std::nullopt;
  const ClassId ability = *found;
  const Namespace& owner = state.namespaces[run.workflow->name_space];
  if (owner.is_full() || owner.paused || state.queues[run.workflow->queue].paused ||
      state.agent_types[state.classes[ability].agents].paused) {
    return std::nullopt;
  }
  if (!std::binary_search(agent.serves.begin(), agent.serves.end(), ability)) return std::nullopt;
  return ability;
}

}  // namespace

Status apply_assign(Context& context, const pb::Assign& command) {
  State& state = context.state;
  Reply& reply = context.effects.reply;
  const auto found = state.agents.find(AgentId{command.agent()});
  if (found == state.agents.end())
    return Error(Code::AgentNotFound, "no agent " + to_text(AgentId{command.agent()}));
  const Agent& agent = found->second;
  reply.agent = agent.id;
  for (const pb::Assign::Item& item : command.items()) {
    if (free_places(state, agent) == 0) break;
    const RunId id{item.run()};
    const Run* seen = state.find_run(id);
    if (seen == nullptr || !may_serve(agent, *seen)) continue;
    const std::optional<ClassId> ability = takeable(state, agent, *seen, item.task());
    if (!ability) continue;
    Run& run = *state.write_run(id);
    const std::uint32_t index = item.task();
    if (run.tasks[index].rechecks) {
      reply.granted.push_back(lease_final_check(context, run, index, agent.id));
      charge_share(state, *ability, run.workflow->name_space);
      continue;
    }
    const orchestration::Task& definition = run.definition_of(run.tasks[index]);
    const bool merge = run.tasks[index].state == TaskState::kMergeReady;
    if (!merge) ++run.tasks.write(index).attempt;
    move(context, run, index, merge ? TaskEvent::kLeaseMerge : TaskEvent::kLease);
    if (merge) {
      cover_changes(context, run, index, agent, *ability);
    } else {
      run.tasks.write(index).paid = false;
    }
    charge_share(state, *ability, run.workflow->name_space);
    Task& task = run.tasks.write(index);
    task.fence = Fence{state.next_fence++};
    task.agent = agent.id;
    if (!merge) task.started_ms = context.now_ms;
    std::int64_t due = 0;
    if (const std::int64_t limit = lease_limit_ms(run, task, merge); limit != 0) due = context.now_ms + limit;
    if (definition.timeout.schedule_to_close_ms != 0) {
      const std::int64_t close = task.scheduled_ms + definition.timeout.schedule_to_close_ms;
      due = due == 0 ? close : std::min(due, close);
    }
    if (due != 0) state.set_timer(run.id, index, task.due_ms, due);
    Lease lease{task.fence,
                run.id,
                index,
                task.attempt,
                agent.id,
                merge,
                false,
                context.now_ms,
                definition.timeout.heartbeat_ms,
                run.key_of(task),
                merge ? std::int64_t{0} : move_reserve(run, task)};
    if (merge && run.budget_microusd == 0 && !holds_candidate(task))
      lease.reserve_microusd = resolver_budget(definition);
    if (!merge && contract_of(task) != nullptr)
      lease.metered = true;  // neither a claim nor a loss costs anything
    task.held &= static_cast<std::uint8_t>(~kBudgetBit);
    reply.granted.push_back(lease);
    state.add_lease(std::move(lease));
  }
  return {};
}

}  // namespace ez::core
