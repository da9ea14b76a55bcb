#include "core/limit_stop.h"

#include <algorithm>

#include "core/attempt_end.h"
#include "core/budget.h"
#include "core/budget_shares.h"
#include "core/command.pb.h"
#include "core/each_budget.h"
#include "core/spending.h"

namespace ez::core {
namespace {

const Run* run_above(const State& state, const Run& run) {
  return run.lineage ? state.find_run(run.lineage->parent) : nullptr;
}

struct FamilyMoney {
  std::int64_t spent = 0;
  std::int64_t open = 0;  // of calls under way
};

// With the live runs below it: a parent learns what its child cost only at the end.
FamilyMoney family_money(const State& state, const Run& run) {
  FamilyMoney money{run.cost_microusd, 0};
  const auto& open = state.open_allowances;
  for (auto at = open.lower_bound({run.id, Fence{}}); at != open.end() && at->first == run.id; ++at)
    money.open += state.leases.at(at->second).calls_microusd();
  if (run.counts[static_cast<int>(TaskState::kChild)] == 0) return money;
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    const Task& task = run.tasks[i];
    const Run* child = task.state == TaskState::kChild ? state.find_run(task.get().child) : nullptr;
    if (child == nullptr) continue;
    const FamilyMoney below = family_money(state, *child);
    money.spent += below.spent;
    money.open += below.open;
  }
  return money;
}

std::int64_t budget_left(const State& state, const Run& run) {
  return run.granted_microusd() - run.subscription_microusd - family_money(state, run).spent;
}

// The run, or the highest one above it, whose money and list price leave less than `need`; null: none.
const Run* run_out_of_budget(const Context& context, const Run& run, std::int64_t need) {
  const Run* found = nullptr;
  for (const Run* at = &run; at != nullptr; at = run_above(context.state, *at)) {
    const bool is_by_reserves = at->subscription_microusd == 0 && context.semantics < kUsualLimitsSemantics;
    if (at->budget_microusd != 0 && budget_left(context.state, *at) < (is_by_reserves ? 1 : need)) found = at;
  }
  return found;
}

std::string out_of_budget_text(const Context& context, const Run& run, std::int64_t need) {
  return budget_end_text(run, run.granted_microusd(), budget_left(context.state, run),
                         context.semantics < kUsualLimitsSemantics ? 1 : need);
}

bool has_holds(const State& state, const Run& run) {
  const auto& open = state.open_allowances;
  for (auto at = open.lower_bound({run.id, Fence{}}); at != open.end() && at->first == run.id; ++at) {
    if (!state.leases.at(at->second).holds.empty()) return true;
  }
  return false;
}

std::int64_t budget_room(const State& state, const Run& run) {
  const FamilyMoney money = family_money(state, run);
  return run.granted_microusd() - run.subscription_microusd - money.spent - money.open;
}

}  // namespace

void pause_at_limit(Context& context, Run& run, const Error& reached) {
  if (reached.code() == Code::BudgetExceeded) {
    Run* capped = context.state.write_run(capped_run(context.state, run)->id);
    if (capped == nullptr || capped->state != RunState::kRunning) return;
    exceed_budget(context, *capped, {"BUDGET_EXCEEDED", reached.message()});
    if (capped != &run) settle(context, *capped);
    return;
  }
  pause_run(context, run);
  run.budget_paused = true;
  run.error = {
      std::string(reached.name()),
      reached.message() + ". `ez limit` changes the limit, and `ez resume " + to_text(run.id) + "` goes on"};
  announce(context, run);
}

std::optional<std::int64_t> room_beside_subscriptions(const State& state, const Run& run) {
  std::optional<std::int64_t> room;
  for (const Run* at = &run; at != nullptr; at = run_above(state, *at)) {
    if (at->budget_microusd != 0 && (at->subscription_microusd != 0 || has_holds(state, *at)))
      room = std::min(room.value_or(INT64_MAX), budget_room(state, *at));
  }
  return room;
}

std::optional<std::int64_t> room_for_calls(const State& state, const Run& run) {
  std::optional<std::int64_t> room = spending_room(state, run);
  for (const Run* at = &run; at != nullptr; at = run_above(state, *at)) {
    if (at->budget_microusd != 0) room = std::min(room.value_or(INT64_MAX), budget_room(state, *at));
  }
  return room;
}

std::string refuse_next_turn(const Context& context, const Run& run, Lease& lease,
                             std::optional<std::int64_t> reserved) {
  const State& state = context.state;
  const std::int64_t need = std::max<std::int64_t>(reserved.value_or(1), 1);
  lease.refused_microusd = need;
  if (const Status within = check_spending(state, run, need); !within.ok()) return within.error().message();
  if (const Run* spent = run_out_of_budget(context, run, need))
    return out_of_budget_text(context, *spent, need);
  if (!reserved && room_beside_subscriptions(state, run).value_or(1) + lease.calls_microusd() <= 0)
    return "calls of other tasks hold the rest of the budget";
  lease.refused_microusd = 0;  // nobody can raise the budget of a task, so that attempt fails
  const orchestration::Task& definition = run.definition_of(run.tasks[lease.task]);
  const auto& own =
      lease.merge && definition.resolver ? definition.resolver->budget_microusd : definition.budget_microusd;
  // A budget of nothing asks for work that costs no money.
  if (!own || (*own == 0 ? run.extra_usage_microusd == 0 : lease.reported_microusd < *own)) return "";
  return "task " + lease.task_key + " may cost " + dollars(*own) + ", and has used " +
         dollars(lease.reported_microusd) + " at list price";
}

bool has_stopped_at_limit(const Lease& lease, const pb::ReportResult& result) {
  return lease.refused_microusd > 0 && !lease.merge && result.outcome() == pb::ReportResult::FAILED &&
         result.error_code() == "BUDGET_EXCEEDED";
}

void end_attempt_at_limit(Context& context, Run& run, const Lease& lease, pb::ReportResult result) {
  const Status within = check_spending(context.state, run, lease.refused_microusd);
  if (is_priced_by_items(run) &&
      (within.ok() ? run_out_of_budget(context, run, lease.refused_microusd) == &run
                   : context.semantics >= kItemPriceSemantics && shares_budget(run, run.tasks[lease.task]))) {
    end_attempt(context, run, lease, result);  // it pauses once its finished batches have landed
    return settle(context, run);
  }
  if (!within.ok()) {
    result.set_error_code(std::string(within.error().name()));
    result.set_error_message(within.error().message());
  }
  result.set_final(false);
  result.set_not_before_ms(context.now_ms);
  end_attempt(context, run, lease, result);
  if (!within.ok() && run.state == RunState::kRunning) {
    pause_at_limit(context, run, within.error());
    return settle(context, run);
  }
  const Run* found = run_out_of_budget(context, run, lease.refused_microusd);
  const RunId id = found == nullptr ? RunId() : found->id;
  settle(context, run);
  // Otherwise the limit was raised meanwhile, or other calls held the money: the task tries again.
  if (Run* spent = context.state.write_run(id); spent != nullptr && spent->state == RunState::kRunning) {
    exceed_budget(context, *spent,
                  {"BUDGET_EXCEEDED", out_of_budget_text(context, *spent, lease.refused_microusd)});
    settle(context, *spent);
  }
}

void pause_if_limit_is_spent(Context& context, Run& run) {
  const Status within = check_spending(context.state, run, 1);
  if (within.ok() || run.state != RunState::kRunning) return;
  if (run.lineage && within.error().code() == Code::BudgetExceeded)
    return pause_at_limit(context, run, within.error());
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    const Task& task = run.tasks[i];
    if (!is_terminal(task.state) && !task.get().queued && asks_agents(run.definition_of(task))) {
      pause_at_limit(context, run, within.error());
      return settle(context, run);
    }
  }
}

}  // namespace ez::core
