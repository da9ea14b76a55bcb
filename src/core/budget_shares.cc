#include "core/budget_shares.h"

#include <algorithm>

#include "core/budget.h"
#include "core/command.pb.h"
#include "core/ready.h"
#include "orchestration/dag.h"

namespace ez::core {
namespace {

constexpr std::uint32_t kLeastShares = 8;  // workers may come after the start
constexpr std::uint32_t kMostShares = 256;
constexpr std::uint8_t kWantsAll = 4;  // each level has four times the share of the one before

bool may_share(const orchestration::Task& task) {
  return !task.budget_microusd && !task.workflow && task.agent.type != "exec";
}

std::int64_t money_left(const Run& run) { return run.budget_microusd - run.cost_microusd; }

}  // namespace

std::uint32_t count_sharers(const orchestration::Workflow& workflow) {
  if (!workflow.goal.is_null()) return kMostShares;
  if (std::ranges::none_of(workflow.tasks, may_share)) return 0;
  std::vector<std::uint32_t> paid;
  for (const std::uint32_t index : orchestration::topological_order(workflow.tasks)) {
    const orchestration::Task& task = workflow.tasks[index];
    if (task.compensates || (task.agent.type == "exec" && task.budget_microusd.value_or(0) == 0)) continue;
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

bool shares_budget(const Run& run, const Task& task) {
  return run.budget_shares > 1 && may_share(run.definition_of(task)) && !task.get().selection;
}

std::int64_t share_of(const Run& run, const Task& task) {
  if (!shares_budget(run, task) || task.share_level >= kWantsAll) return 0;
  const std::int64_t shared = money_left(run) / 4 * 3;
  const std::int64_t share = (shared / run.budget_shares) << (2 * task.share_level);
  return share < shared ? share : 0;
}

bool share_fits(const Run& run, std::int64_t share) {
  return share <= money_left(run) - money_left(run) / 5 - run.reserved_microusd;
}

bool wait_for_larger_share(Context& context, Run& run, const Lease& lease, const pb::ReportResult& result,
                           const TaskError& error) {
  Task& task = run.tasks.write(lease.task);
  const bool overspent = !lease.metered && result.cost_microusd() > lease.reserve_microusd;
  if (error.code != "BUDGET_EXCEEDED" || overspent || !shares_budget(run, task) ||
      task.share_level >= kWantsAll)
    return false;
  // Where nobody else holds money, it could have borrowed all of it.
  task.share_level = run.reserved_microusd == 0 ? kWantsAll : static_cast<std::uint8_t>(task.share_level + 1);
  TaskDetail& detail = task.edit();
  detail.error = {error.code, "its share of the budget was too small, so it waits for a larger one"};
  record_attempt(context, detail, task, detail.error, result.exit_code());
  release_places(context.state, run, task, lease.task, context.freed_keys);
  move(context, run, lease.task, TaskEvent::kBackOff);
  enqueue(context, run, lease.task);
  return true;
}

}  // namespace ez::core
