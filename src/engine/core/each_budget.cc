#include "core/each_budget.h"

#include <algorithm>

#include "base/json.h"
#include "config/text.h"
#include "core/budget.h"
#include "core/each_view.h"
#include "core/limit_stop.h"
#include "core/spending.h"
#include "core/variables.h"
#include "orchestration/each_job.h"

namespace ez::core {
namespace {

std::int64_t budget_left_for_items(const Run& run) {
  return run.budget_microusd - run.cost_microusd - run.subscription_microusd;
}

// Of the tasks from `first` on that have done any; nullopt: none has.
std::optional<std::int64_t> measured_item_price(const Run& run, std::uint32_t first, std::uint32_t count) {
  std::int64_t cost = 0, items = 0;
  CostKey key;
  for (key.task = first; key.task < first + count; ++key.task) {
    const std::int64_t done = items_done_by(run.tasks[key.task]);
    if (done == 0 || run.tasks[key.task].seeded) continue;  // an earlier run has its cost
    items += done;
    if (!run.costs) continue;
    for (auto at = run.costs->lower_bound(key); at != run.costs->end() && at->first.task == key.task; ++at)
      cost +=
          at->second.microusd + at->second.subscription_microusd - unconfirmed_part(at->first, at->second);
  }
  if (items == 0) return std::nullopt;
  return std::min(cost / items, config::kMaxMoneyMicrousd);
}

// `round_price`: what the batches of the round have measured. Earlier workflows measure again at a price of
// 0.
bool has_to_measure_anew(const Run& run, std::optional<std::int64_t> round_price) {
  namespace each = orchestration::each;
  const auto first = run.definition().find_task(each::kFirst);
  if (!first || !run.tasks[*first].seeded) return false;
  if (run.inputs.find(each::kFreeInput) == nullptr) return round_price.value_or(0) == 0;
  return !round_price && !run.inputs.bool_or(each::kFreeInput, false) &&
         !run.inputs.bool_or(each::kClosingInput, false);
}

bool has_task_at_level(const Run& run, std::uint8_t level) {
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    if (run.tasks[i].share_level == level) return true;
  }
  return false;
}

}  // namespace

void price_by_items(const Context& context, Run& run) {
  if (context.semantics >= kItemPriceSemantics && is_each_job(run) &&
      run.inputs.find(orchestration::each::kPricedInput) != nullptr)
    run.inputs.set(orchestration::each::kPricedInput, true);
}

bool is_priced_by_items(const Run& run) {
  return is_each_job(run) && run.inputs.bool_or(orchestration::each::kPricedInput, false);
}

std::int64_t price_of_first_item(const Run& run) {
  const auto index = run.definition().find_task(orchestration::each::kFirst);
  return index ? measured_item_price(run, *index, 1).value_or(0) : 0;
}

std::int64_t share_of_batch(const Run& run, const Task& task) {
  const Value items = item_of(run, task);
  const std::int64_t left = budget_left_for_items(run);
  if (!items.is_list() || items.as_list().empty() || left <= 0) return 0;
  const Task& round = run.tasks[task.definition];
  const std::optional<std::int64_t> measured = measured_item_price(run, round.first_child, round.child_count);
  std::int64_t price = measured.value_or(0);
  // The first agent has also read the project and written the guide.
  if (price == 0) price = price_of_first_item(run) / 2;
  // After a retry, a few batches measure it anew.
  const std::int64_t parts = has_to_measure_anew(run, measured) ? 4 : std::int64_t{2} * round.child_count;
  const std::int64_t count = std::ssize(items.as_list());
  if (price > left / count) return 0;
  // An agent that pays outside the gateway is told its share as a limit, so an ample budget is spread.
  const std::int64_t share = std::max(price * count, left / parts) << (2 * task.share_level);
  return share <= left ? share : 0;
}

bool batch_share_fits(const Run& run, std::int64_t share) {
  return share <= budget_left_for_items(run) - run.reserved_microusd;
}

bool may_use_rest_of_budget(const Run& run) {
  if (!is_priced_by_items(run)) return true;
  return !has_task_at_level(run, kOutOfBudget) && !has_task_at_level(run, kAtSpendingLimit) &&
         budget_left_for_items(run) > 0;
}

bool has_batches_to_land(const Run& run) {
  return is_priced_by_items(run) &&
         (!run.merge_queue.empty() || run.counts[static_cast<int>(TaskState::kRunning)] > 0);
}

bool is_bound_by_limit(const Context& context, const Run& run) {
  return context.semantics >= kItemPriceSemantics && is_priced_by_items(run) &&
         !check_spending(context.state, run, budget_left_for_items(run)).ok();
}

std::uint8_t level_of_stop(const Context& context, const Run& run) {
  return is_bound_by_limit(context, run) ? kAtSpendingLimit : kOutOfBudget;
}

bool heed_spending_limit(Context& context, Run& run) {
  if (budget_left_for_items(run) <= 0 || !has_task_at_level(run, kAtSpendingLimit)) return false;
  if (is_bound_by_limit(context, run)) {
    pause_at_limit(context, run, nearest_limit_error(context.state, run));
  } else {
    forget_budget_stops(run);
    context.freed_keys.push_back(budget_key(run.id));
  }
  return true;
}

void note_budget_stop(const Context& context, Run& run, std::uint32_t index) {
  if (is_priced_by_items(run) &&
      parsed_or_null(run.tasks[index].get().output).string_or("stopped", "") == "BUDGET_EXCEEDED")
    run.tasks.write(index).share_level = level_of_stop(context, run);
}

void forget_budget_stops(Run& run) {
  if (!is_priced_by_items(run)) return;
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    if (run.tasks[i].share_level != 0) run.tasks.write(i).share_level = 0;
  }
}

}  // namespace ez::core
