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
  std::int64_t open = 0;  // allowances of the gateway
};

// With the live runs below it: a parent learns what its child cost only at the end.
FamilyMoney family_money(const State& state, const Run& run) {
  FamilyMoney money{run.cost_microusd, 0};
  const auto& open = state.open_allowances;
  for (auto at = open.lower_bound({run.id, Fence{}}); at != open.end() && at->first == run.id; ++at)
    money.open += state.leases.at(at->second).open_microusd;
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

// The run, or the highest one above it, whose money and list price leave less than `need`; null: none.
const Run* run_out_of_budget(const State& state, const Run& run, std::int64_t need) {
  const Run* found = nullptr;
  for (const Run* at = &run; at != nullptr; at = run_above(state, *at)) {
    if (at->budget_microusd == 0) continue;
    const std::int64_t left =
        at->granted_microusd() - at->subscription_microusd - family_money(state, *at).spent;
    if (left < (at->subscription_microusd == 0 ? 1 : need)) found = at;  // reserves see to money alone
  }
  return found;
}

std::string out_of_budget_text(const Run& run) {
  return "the budget of " + to_text(run.id) + ", " + dollars(run.granted_microusd()) + ", is used up" +
         (run.subscription_microusd == 0 ? "" : "; a subscription counts at list price");
}

}  // namespace

void pause_at_limit(Context& context, Run& run, const Error& reached) {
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
    if (at->budget_microusd == 0 || at->subscription_microusd == 0) continue;
    const FamilyMoney money = family_money(state, *at);
    room = std::min(room.value_or(INT64_MAX),
                    at->granted_microusd() - at->subscription_microusd - money.spent - money.open);
  }
  return room;
}

std::string refuse_next_turn(const State& state, const Run& run, Lease& lease) {
  lease.refused_microusd = 1;
  if (const Status within = check_spending(state, run, 1); !within.ok()) return within.error().message();
  if (const Run* spent = run_out_of_budget(state, run, 1)) return out_of_budget_text(*spent);
  if (room_beside_subscriptions(state, run).value_or(1) + lease.open_microusd <= 0)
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
      (within.ok() ? run_out_of_budget(context.state, run, lease.refused_microusd) == &run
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
  const Run* found = run_out_of_budget(context.state, run, lease.refused_microusd);
  const RunId id = found == nullptr ? RunId() : found->id;
  settle(context, run);
  // Otherwise the limit was raised meanwhile, or other calls held the money: the task tries again.
  if (Run* spent = context.state.write_run(id); spent != nullptr && spent->state == RunState::kRunning) {
    exceed_budget(context, *spent, {"BUDGET_EXCEEDED", out_of_budget_text(*spent)});
    settle(context, *spent);
  }
}

void pause_if_limit_is_spent(Context& context, Run& run) {
  const Status within = check_spending(context.state, run, 1);
  if (within.ok() || run.state != RunState::kRunning) return;
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    const Task& task = run.tasks[i];
    if (!is_terminal(task.state) && !task.get().queued && asks_agents(run.definition_of(task))) {
      pause_at_limit(context, run, within.error());
      return settle(context, run);
    }
  }
}

}  // namespace ez::core
