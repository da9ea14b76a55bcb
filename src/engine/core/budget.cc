#include "core/budget.h"

#include <algorithm>

#include "config/text.h"
#include "core/budget_shares.h"
#include "core/compensation.h"
#include "core/each_budget.h"
#include "core/goal_run.h"
#include "core/selection.h"
#include "core/spending.h"

namespace ez::core {
namespace {

// Nothing adds up to more than this, so that sums cannot overflow.
constexpr std::int64_t kMaxCost = INT64_MAX / 4;

bool takes_all(const Run& run, const Task& task) {
  const orchestration::Task& definition = run.definition_of(task);
  return !definition.budget_microusd && (asks_agents(definition) || definition.workflow) &&
         share_of(run, task) == 0;
}

// A line of what it was for: who worked on which task.
CostKey cost_key(const State& state, const Lease& lease, CostSource source, CostKey key = {}) {
  key.task = lease.task;
  if (const auto agent = state.agents.find(lease.agent); agent != state.agents.end())
    key.agent = agent->second.name;
  key.source = source;
  return key;
}

void add_cost(Context& context, Run& run, CostKey key, CostSum sum) {
  sum.microusd = std::clamp<std::int64_t>(sum.microusd, 0, kMaxCost - run.cost_microusd);
  sum.unconfirmed_microusd = std::clamp<std::int64_t>(sum.unconfirmed_microusd, 0, sum.microusd);
  run.cost_microusd += sum.microusd;
  if (!run.costs) run.costs = Cow<CostTable>(CostTable());
  // What a child cost is in the totals already, by its own lines.
  if (key.source != CostSource::kChild) {
    CostKey total = key;
    total.task = kNoTask;
    total.agent.clear();
    total.name_space = run.workflow->namespace_name;
    add_cost_line(context.state.cost_totals, kMaxCostTotals, std::move(total), sum);
    note_spending(context, run, sum.microusd + sum.subscription_microusd);
  }
  add_cost_line(run.costs.write(), kMaxRunCosts, std::move(key), sum);
  if (sum.microusd > 0 || sum.subscription_microusd > 0) warn_of_cost(context, run);
}

void index_calls(State& state, const Lease& lease) {
  if (lease.has_calls()) {
    state.open_allowances.insert({lease.run, lease.fence});
  } else {
    state.open_allowances.erase({lease.run, lease.fence});
  }
}

void set_open(State& state, Lease& lease, std::int64_t microusd) {
  lease.open_microusd = microusd;
  index_calls(state, lease);
}

void end_calls(Context& context, Run& run, Lease& lease) {
  lease.holds.clear();
  forfeit_allowance(context, run, lease);
  index_calls(context.state, lease);
}

// So much of the lease's reserve is spent.
void spend_reserve(Context& context, Run& run, Lease& lease, std::int64_t microusd) {
  if (lease.reserve_microusd == kNoReserve) return;
  EZ_CHECK(lease.reserve_microusd >= microusd, "more was spent than was set aside");
  lease.reserve_microusd -= microusd;
  if (run.budget_microusd == 0) return;
  EZ_CHECK(run.reserved_microusd >= microusd, "a reserve was spent that nobody held");
  run.reserved_microusd -= microusd;
  // A task that takes all that is left goes once nothing is set aside any more, and shares get smaller.
  if (microusd > 0 && (run.reserved_microusd == 0 || run.budget_shares > 1))
    context.freed_keys.push_back(budget_key(run.id));
}

// The lease's reserve is free again.
void free_reserve(Context& context, Run& run, const Lease& lease) {
  if (run.budget_microusd == 0 || lease.reserve_microusd <= 0) return;
  EZ_CHECK(run.reserved_microusd >= lease.reserve_microusd, "a reserve was given back that nobody held");
  run.reserved_microusd -= lease.reserve_microusd;
  context.freed_keys.push_back(budget_key(run.id));
}

std::int64_t unreserved(const Run& run) {
  return run.budget_microusd - run.cost_microusd - run.reserved_microusd;
}

// Of an attempt. A task with a budget of its own only gets back what reclaim_reserves() has taken.
std::int64_t credit_of(const Run& run, const Lease& lease) {
  if (lease.task < run.tasks.size() && shares_budget(run, run.tasks[lease.task])) return kMaxCost;
  return std::max<std::int64_t>(-lease.lent_microusd, 0);
}

// What could be lent to the lease of a merge, or of a task that shares the budget.
std::int64_t lendable(const Run& run, const Lease& lease, std::int64_t freed_microusd = 0) {
  const std::int64_t free = unreserved(run) + freed_microusd;
  if (!lease.merge) return std::min(free, credit_of(run, lease));
  const auto& resolver = run.definition_of(run.tasks[lease.task]).resolver;
  if (!resolver || run.budget_microusd == 0 || run.tasks[lease.task].rechecks) return 0;
  const std::int64_t cap = resolver->budget_microusd.value_or(kMaxCost) - lease.lent_microusd;
  return std::max<std::int64_t>(std::min(free, cap), 0);
}

void lend(Run& run, Lease& lease, std::int64_t microusd) {
  lease.reserve_microusd += microusd;
  lease.lent_microusd += microusd;
  run.reserved_microusd += microusd;
}

void lend_from_others(Context& context, Run& run, Lease& lease, std::int64_t microusd) {
  const auto displaced = reclaim_reserves(context, run, lease.fence, microusd - unreserved(run));
  lend(run, lease, std::min(microusd, unreserved(run)));
  for (const std::uint32_t index : displaced) enqueue(context, run, index);
}

}  // namespace

void cover_reported_cost(Context& context, Run& run, Lease& lease, std::int64_t microusd) {
  if (run.budget_shares <= 1 || lease.merge || lease.metered || microusd <= lease.reserve_microusd) return;
  lend_from_others(context, run, lease, std::min(microusd - lease.reserve_microusd, credit_of(run, lease)));
}

void restore_reserve(Context& context, Run& run, Lease& lease, std::int64_t need) {
  const std::int64_t missing = std::min(need, kMaxCost) + lease.open_microusd - lease.reserve_microusd;
  if (lease.lent_microusd < 0 && missing > 0)
    lend_from_others(context, run, lease, std::min(missing, -lease.lent_microusd));
}

std::int64_t may_cost(const Run& run, const Lease& lease, std::int64_t freed_microusd) {
  if (lease.reserve_microusd == kNoReserve) return kNoReserve;
  return lease.reserve_microusd + lendable(run, lease, freed_microusd);
}

void add_child_cost(Context& context, Run& run, std::uint32_t task, const Run& child) {
  const std::int64_t microusd = child.cost_microusd + child.reserved_microusd;
  if (microusd <= 0) return;
  CostKey key;
  key.task = task;
  key.model = to_text(child.id);
  key.source = CostSource::kChild;
  CostSum sum;
  sum.microusd = microusd;
  if (context.semantics >= kLongGoalSemantics)
    sum.unconfirmed_microusd = unconfirmed_cost(child) + child.reserved_microusd;
  add_cost(context, run, std::move(key), sum);
}

std::int64_t unconfirmed_cost(const Run& run) {
  if (!run.costs) return 0;
  std::int64_t microusd = 0;
  for (const auto& [key, sum] : *run.costs) microusd += unconfirmed_part(key, sum);
  return microusd;
}

bool needs_reserve(const Run& run, const Task& task) {
  if (run.budget_microusd == 0) return false;
  if (task.get().selection) return chosen_reserve(task) > 0;
  const orchestration::Task& definition = run.definition_of(task);
  if (definition.budget_microusd) return *definition.budget_microusd > 0;
  return asks_agents(definition) || definition.workflow;
}

std::string budget_key(RunId run) { return "b\n" + to_text(run); }

bool reserve_fits(const Run& run, const Task& task) {
  const std::int64_t left = unreserved(run);
  if (takes_all(run, task)) return run.reserved_microusd == 0 && left > 0 && may_use_rest_of_budget(run);
  if (const std::int64_t share = share_of(run, task); share != 0) return share_fits(run, share);
  return *run.definition_of(task).budget_microusd <= left;
}

void take_reserve(Run& run, Task& task) {
  if (takes_all(run, task)) {
    // But for what the resolvers of merges meanwhile may need.
    const std::int64_t left = run.budget_microusd - run.cost_microusd;
    const std::int64_t kept = run.definition().resolver_microusd;
    task.reserve_microusd = left > kept ? left - kept : left;
  } else {
    task.reserve_microusd = run.definition_of(task).budget_microusd.value_or(share_of(run, task));
  }
  run.reserved_microusd += task.reserve_microusd;
}

void drop_reserve(Run& run, Task& task) {
  EZ_CHECK(run.reserved_microusd >= task.reserve_microusd, "a reserve was given back that nobody held");
  run.reserved_microusd -= task.reserve_microusd;
  task.reserve_microusd = 0;
}

std::int64_t move_reserve(const Run& run, Task& task) {
  const std::int64_t reserve = task.reserve_microusd;
  task.reserve_microusd = 0;
  if (run.budget_microusd != 0) return reserve;
  if (task.get().selection) return chosen_reserve(task);
  return run.definition_of(task).budget_microusd.value_or(kNoReserve);
}

std::int64_t draw_allowance(State& state, Run& run, Lease& lease, std::int64_t need, std::int64_t want) {
  // Others borrow from the same money, so a task gets only what its call needs.
  const std::int64_t asked = lease.merge ? std::max(need, want) : need;
  const std::int64_t lent =
      std::min(asked + lease.open_microusd - lease.reserve_microusd, lendable(run, lease));
  if (need > 0 && lent > 0 && lease.reserve_microusd + lent - lease.open_microusd >= need)
    lend(run, lease, lent);
  const std::int64_t limit = lease.reserve_microusd == kNoReserve ? kMaxCost : lease.reserve_microusd;
  const std::int64_t drawn = std::min(std::max(need, want), limit - lease.open_microusd);
  if (need <= 0 || drawn < need) return 0;
  set_open(state, lease, lease.open_microusd + drawn);
  lease.metered = true;
  return drawn;
}

void meter_usage(Context& context, Run& run, Lease& lease, CostKey key, CostSum sum) {
  sum.microusd = std::clamp<std::int64_t>(sum.microusd, 0, lease.open_microusd);
  set_open(context.state, lease, lease.open_microusd - sum.microusd);
  spend_reserve(context, run, lease, sum.microusd);
  lease.metered = true;
  add_cost(context, run, cost_key(context.state, lease, CostSource::kGateway, std::move(key)), sum);
}

void set_hold(State& state, Lease& lease, std::uint64_t holder, std::int64_t microusd) {
  if (microusd > 0) {
    lease.holds[holder] = microusd;
  } else {
    lease.holds.erase(holder);
  }
  index_calls(state, lease);
}

void note_included_usage(Context& context, Run& run, const Lease& lease, CostKey key, CostSum sum) {
  sum.subscription_microusd =
      std::min(std::exchange(sum.microusd, 0), config::kMaxMoneyMicrousd - run.subscription_microusd);
  for (Run* at = &run; at != nullptr;
       at = at->lineage ? context.state.write_run(at->lineage->parent) : nullptr)
    at->subscription_microusd =
        std::min(at->subscription_microusd + sum.subscription_microusd, config::kMaxMoneyMicrousd);
  add_cost(context, run, cost_key(context.state, lease, CostSource::kSubscription, std::move(key)), sum);
}

void charge_unreserved(Context& context, Run& run, Lease& lease, CostSource source, CostKey key,
                       CostSum sum) {
  if (run.cost_microusd >= config::kMaxMoneyMicrousd) return;
  const std::int64_t missing = sum.microusd + lease.open_microusd - lease.reserve_microusd;
  if (run.budget_shares > 1 && !lease.merge && missing > 0)
    lend_from_others(context, run, lease, std::min(missing, credit_of(run, lease)));
  spend_reserve(context, run, lease, std::min(sum.microusd, lease.reserve_microusd - lease.open_microusd));
  if (source == CostSource::kExtraUsage) run.extra_usage_microusd += sum.microusd;
  add_cost(context, run, cost_key(context.state, lease, source, std::move(key)), sum);
  for (Run* at = &run; at != nullptr && at->budget_microusd != 0 && unreserved(*at) < 0;) {
    const std::int64_t overrun = -unreserved(*at);
    at->budget_microusd += overrun;
    at->overrun_microusd += overrun;
    at = reserve_with_parent(context, *at, overrun);
  }
  if (run.budget_microusd != 0) context.freed_keys.push_back(budget_key(run.id));
}

Run* reserve_with_parent(Context& context, const Run& run, std::int64_t microusd) {
  Run* parent = run.lineage ? context.state.write_run(run.lineage->parent) : nullptr;
  if (parent == nullptr || parent->budget_microusd == 0) return nullptr;
  parent->tasks.write(parent->find(run.lineage->task)).reserve_microusd += microusd;
  parent->reserved_microusd += microusd;
  return parent;
}

void return_allowance(State& state, Lease& lease, std::int64_t microusd) {
  set_open(state, lease, lease.open_microusd - std::clamp<std::int64_t>(microusd, 0, lease.open_microusd));
}

void forfeit_allowance(Context& context, Run& run, Lease& lease) {
  const std::int64_t open = lease.open_microusd;
  if (open == 0) return;
  set_open(context.state, lease, 0);
  spend_reserve(context, run, lease, open);
  CostSum sum;
  sum.microusd = open;
  add_cost(context, run, cost_key(context.state, lease, CostSource::kUnsettled), sum);
}

void forfeit_allowances(Context& context, Run& run) {
  auto& open = context.state.open_allowances;
  for (auto at = open.lower_bound({run.id, Fence{}}); at != open.end() && at->first == run.id;
       at = open.lower_bound({run.id, Fence{}})) {
    end_calls(context, run, context.state.leases.at(at->second));
  }
}

std::int64_t settle_reserve(Context& context, Run& run, Lease lease, std::int64_t spent_microusd) {
  end_calls(context, run, lease);
  const std::int64_t spent = lease.metered ? 0 : std::max<std::int64_t>(spent_microusd, 0);
  const std::int64_t counted =
      lease.reserve_microusd == kNoReserve ? spent : std::min(spent, lease.reserve_microusd);
  free_reserve(context, run, lease);
  if (counted > 0) {
    CostSum sum;
    sum.microusd = counted;
    add_cost(context, run, cost_key(context.state, lease, CostSource::kAgent), sum);
  }
  return spent - counted;
}

void forfeit_reserve(Context& context, Run& run, Lease lease) {
  end_calls(context, run, lease);
  if (run.budget_microusd == 0 || lease.reserve_microusd <= 0) return;
  free_reserve(context, run, lease);
  if (lease.metered) return;  // what it spent is known
  const auto agent = context.state.agents.find(lease.agent);
  if (agent != context.state.agents.end() && agent->second.metered) return;  // it had not made a call yet
  CostSum sum;
  sum.microusd = lease.reserve_microusd;
  add_cost(context, run, cost_key(context.state, lease, CostSource::kUnsettled), sum);
}

void warn_of_cost(Context& context, Run& run) {
  if (run.budget_microusd == 0 || (run.warned & kCostWarned) != 0) return;
  // Both are at most kMaxMoneyMicrousd here, so the products fit.
  const std::int64_t used = run.cost_microusd + run.subscription_microusd;
  if (used * 1000 < run.budget_microusd * std::int64_t{run.definition().warn_permille}) return;
  run.warned |= kCostWarned;
  announce(context, run, RunNotice::kCostWarning);
}

void check_budget(Context& context, Run& run) {
  if (run.budget_microusd == 0 || run.state != RunState::kRunning) return;
  const auto line = context.state.throttles.find(budget_key(run.id));
  if (line == context.state.throttles.end() || line->second.waiting.empty()) return;
  set_budget_shares(context, run);
  const std::uint32_t index = line->second.waiting.begin()->task;
  const Task& first = run.tasks[index];
  // Any finished batch may have lowered the price of an item.
  if (is_priced_by_items(run) && reserve_fits(run, first)) context.freed_keys.push_back(budget_key(run.id));
  if (run.reserved_microusd != 0 || reserve_fits(run, first)) return;  // hand_out_places() lets it in
  if (has_batches_to_land(run) || heed_spending_limit(context, run)) return;
  const std::int64_t left = run.budget_microusd - run.cost_microusd;
  const auto& wanted = run.definition_of(first).budget_microusd;
  TaskError error{"BUDGET_EXCEEDED", "task " + run.key_of(first) + " may cost " +
                                         (wanted ? dollars(*wanted) : std::string("something")) +
                                         ", but of " + dollars(run.granted_microusd()) + " only " +
                                         dollars(left) + " are left"};
  if (is_priced_by_items(run))
    error.message =
        "the budget of " + dollars(run.granted_microusd()) + " is used up; finished items are kept";
  // A planner's wrong guess does not end the goal.
  if (const goals::Step* step = step_of(run, index); step != nullptr && step->budget_microusd > left)
    return fail_task(context, run, index, std::move(error));
  exceed_budget(context, run, std::move(error));
}

void exceed_budget(Context& context, Run& run, TaskError error) {
  announce(context, run, RunNotice::kBudgetExceeded);
  if (run.definition().when_exceeded == orchestration::WhenExceeded::kFail) {
    if (!run.goal || run.goal->finished) return fail_run(context, run, std::move(error));
    goals::Goal goal = *run.goal;
    goals::stop_goal(goal, goals::Stop::kBudget);
    return set_goal(context, run, std::move(goal));
  }
  pause_run(context, run);
  run.budget_paused = true;
  run.error = std::move(error);
  announce(context, run);
}

Value shown_budget(const Run& run) {
  if (run.budget_microusd != 0) return run.granted_microusd();
  const bool matters = run.capped_microusd > 0 || std::ranges::any_of(run.definition().tasks, asks_agents);
  return run.cap_microusd != 0 && matters ? Value(run.cap_microusd) : Value();
}

std::string dollars(std::int64_t microusd) {
  std::string cents = std::to_string(microusd % 1'000'000);
  cents.insert(0, 6 - cents.size(), '0');
  while (cents.size() > 2 && cents.back() == '0') cents.pop_back();
  return "$" + std::to_string(microusd / 1'000'000) + "." + cents;
}

std::int64_t deadline_warning_ms(const Run& run) {
  const std::int64_t whole = run.deadline_ms - run.created_ms;
  return run.created_ms + whole / 1000 * run.definition().warn_permille +
         whole % 1000 * run.definition().warn_permille / 1000;
}

}  // namespace ez::core
