#include "core/budget_shares.h"

#include <algorithm>

#include "core/budget.h"
#include "core/command.pb.h"
#include "core/each_budget.h"
#include "core/goal_run.h"
#include "core/ready.h"
#include "orchestration/dag.h"

namespace ez::core {
namespace {

constexpr std::uint32_t kLeastShares = 8;  // workers may come after the start
constexpr std::uint32_t kMostShares = 256;
constexpr std::uint8_t kWantsAll = 4;  // each level has four times the share of the one before

bool may_share(const orchestration::Task& task) {
  return !task.budget_microusd && !task.workflow && asks_agents(task);
}

std::int64_t money_left(const Run& run) { return run.budget_microusd - run.cost_microusd; }

}  // namespace

bool asks_agents(const orchestration::Task& task) {
  return task.agent.type != "exec" || task.checks.find("scenarios") != nullptr;
}

std::uint32_t count_sharers(const orchestration::Workflow& workflow) {
  if (!workflow.goal.is_null()) return kMostShares;
  if (std::ranges::none_of(workflow.tasks, may_share)) return 0;
  std::vector<std::uint32_t> paid;
  for (const std::uint32_t index : orchestration::topological_order(workflow.tasks)) {
    const orchestration::Task& task = workflow.tasks[index];
    if (task.compensates || (!asks_agents(task) && task.budget_microusd.value_or(0) == 0)) continue;
    if (task.for_each && task.max_parallel != 1) return kMostShares;
    paid.push_back(index);
  }
  if (orchestration::first_unordered(workflow.tasks, paid) == paid.size()) return 0;
  return static_cast<std::uint32_t>(std::min<std::size_t>(paid.size(), kMostShares));
}

void set_budget_shares(Context& context, Run& run) {
  const std::uint32_t sharers = (run.workflow->registered ? run.workflow->registered : run.workflow)->sharers;
  if (context.semantics < kBudgetSharesSemantics || run.budget_microusd == 0 || run.budget_shares >= sharers)
    return;
  std::uint32_t slots = 0;
  for (const auto& [id, agent] : context.state.agents) {
    if (slots >= sharers) break;
    if (agent.type != "exec") slots += agent.capacity;
  }
  const std::uint32_t shares = std::min(sharers, std::max(slots, kLeastShares));
  if (shares <= run.budget_shares) return;
  run.budget_shares = shares;
  context.freed_keys.push_back(budget_key(run.id));
}

bool may_spend_all(const Run& run, const Task& task) {
  return run.budget_microusd != 0 && may_share(run.definition_of(task)) && !task.get().selection;
}

bool shares_budget(const Run& run, const Task& task) {
  return run.budget_shares > 1 && may_spend_all(run, task);
}

std::int64_t share_of(const Run& run, const Task& task) {
  if (!shares_budget(run, task) || task.share_level >= kWantsAll) return 0;
  if (is_priced_by_items(run)) return share_of_batch(run, task);
  const std::int64_t shared = money_left(run) / 4 * 3;
  const std::int64_t share = (shared / run.budget_shares) << (2 * task.share_level);
  return share < shared ? share : 0;
}

bool share_fits(const Run& run, std::int64_t share) {
  if (is_priced_by_items(run)) return batch_share_fits(run, share);
  return share <= money_left(run) - money_left(run) / 5 - run.reserved_microusd;
}

std::vector<std::uint32_t> reclaim_reserves(Context& context, Run& run, Fence claimant,
                                            std::int64_t microusd) {
  const std::int64_t target = run.reserved_microusd - microusd;
  std::vector<std::uint32_t> displaced;
  for (std::uint32_t i = run.tasks.size(); i-- > 0 && run.reserved_microusd > target;) {
    const Task& task = run.tasks[i];
    if (task.state != TaskState::kReady || task.reserve_microusd == 0 || task.get().selection) continue;
    release_places(context.state, run, run.tasks.write(i), i, context.freed_keys);
    move(context, run, i, TaskEvent::kThrottle);
    displaced.insert(displaced.begin(), i);
  }
  // Shares go first, because a task with a budget of its own has counted on it.
  for (const bool sharing : {true, false}) {
    for (auto& [fence, lease] : context.state.leases) {
      if (run.reserved_microusd <= target) break;
      if (lease.run != run.id || fence == claimant || lease.merge || lease.task >= run.tasks.size()) continue;
      const Task& task = run.tasks[lease.task];
      if (task.get().selection || shares_budget(run, task) != sharing) continue;
      const std::int64_t taken =
          std::min(run.reserved_microusd - target, lease.reserve_microusd - lease.open_microusd);
      lease.reserve_microusd -= taken;
      lease.lent_microusd -= taken;
      run.reserved_microusd -= taken;
    }
  }
  return displaced;
}

bool wait_for_larger_share(Context& context, Run& run, const Lease& lease, const pb::ReportResult& result,
                           const TaskError& error) {
  Task& task = run.tasks.write(lease.task);
  const bool overspent = !lease.metered && result.cost_microusd() > lease.reserve_microusd;
  if (error.code != "BUDGET_EXCEEDED" || !shares_budget(run, task)) return false;
  const bool by_items = is_priced_by_items(run);
  const bool had_all = overspent || task.share_level >= kWantsAll || is_bound_by_limit(context, run) ||
                       (by_items && run.reserved_microusd == 0 && share_of(run, task) == 0);
  // A task of a goal cannot wait for a person by itself, so the whole run does.
  if (had_all && !by_items &&
      (step_of(run, lease.task) == nullptr ||
       run.definition().when_exceeded == orchestration::WhenExceeded::kFail))
    return false;
  // Where nobody else holds money, it could have borrowed all of it.
  task.share_level = run.reserved_microusd == 0 ? kWantsAll : static_cast<std::uint8_t>(task.share_level + 1);
  if (had_all) task.share_level = by_items ? level_of_stop(context, run) : 0;
  TaskDetail& detail = task.edit();
  detail.error = {error.code, had_all
                                  ? error.message
                                  : "its share of the budget was too small, so it waits for a larger one"};
  record_attempt(context, detail, task, detail.error, result.exit_code());
  release_places(context.state, run, task, lease.task, context.freed_keys);
  move(context, run, lease.task, TaskEvent::kBackOff);
  if (had_all && !by_items && run.state == RunState::kRunning)
    exceed_budget(context, run, {error.code, "task " + lease.task_key + ": " + error.message});
  enqueue(context, run, lease.task);
  return true;
}

}  // namespace ez::core
