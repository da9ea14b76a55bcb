#include "core/each_budget.h"

#include <algorithm>

#include "base/json.h"
#include "config/text.h"
#include "core/each_view.h"
#include "core/variables.h"
#include "orchestration/each_job.h"

namespace ez::core {
namespace {

std::int64_t budget_left_for_items(const Run& run) {
  return run.budget_microusd - run.cost_microusd - run.subscription_microusd;
}

// Of the tasks from `first` on that have done any; 0: none has.
std::int64_t measured_item_price(const Run& run, std::uint32_t first, std::uint32_t count) {
  std::int64_t cost = 0, items = 0;
  CostKey key;
  for (key.task = first; run.costs && key.task < first + count; ++key.task) {
    const std::int64_t done = items_done_by(run.tasks[key.task]);
    if (done == 0 || run.tasks[key.task].seeded) continue;  // an earlier run has its cost
    items += done;
    for (auto at = run.costs->lower_bound(key); at != run.costs->end() && at->first.task == key.task; ++at)
      cost +=
          at->second.microusd + at->second.subscription_microusd - unconfirmed_part(at->first, at->second);
  }
  return items == 0 ? 0 : std::min(cost / items, config::kMaxMoneyMicrousd);
}

}  // namespace

bool is_priced_by_items(const Run& run) {
  return is_each_job(run) && run.inputs.bool_or(orchestration::each::kPricedInput, false);
}

std::int64_t price_of_first_item(const Run& run) {
  const auto index = run.definition().find_task(orchestration::each::kFirst);
  return index ? measured_item_price(run, *index, 1) : 0;
}

std::int64_t share_of_batch(const Run& run, const Task& task) {
  const Value items = item_of(run, task);
  const std::int64_t left = budget_left_for_items(run);
  if (!items.is_list() || items.as_list().empty() || left <= 0) return 0;
  const Task& round = run.tasks[task.definition];
  std::int64_t price = measured_item_price(run, round.first_child, round.child_count);
  // The first agent has also read the project and written the guide.
  if (price == 0) price = price_of_first_item(run) / 2;
  // After a retry, a few batches measure it anew.
  const auto first = run.definition().find_task(orchestration::each::kFirst);
  const bool is_unmeasured = price == 0 && first && run.tasks[*first].seeded;
  const std::int64_t parts = is_unmeasured ? 4 : std::int64_t{2} * round.child_count;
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
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    if (run.tasks[i].share_level == kOutOfBudget) return false;
  }
  return budget_left_for_items(run) > 0;
}

bool has_batches_to_land(const Run& run) {
  return is_priced_by_items(run) &&
         (!run.merge_queue.empty() || run.counts[static_cast<int>(TaskState::kRunning)] > 0);
}

void note_budget_stop(Run& run, std::uint32_t index) {
  if (is_priced_by_items(run) &&
      parsed_or_null(run.tasks[index].get().output).string_or("stopped", "") == "BUDGET_EXCEEDED")
    run.tasks.write(index).share_level = kOutOfBudget;
}

void forget_budget_stops(Run& run) {
  if (!is_priced_by_items(run)) return;
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    if (run.tasks[i].share_level != 0) run.tasks.write(i).share_level = 0;
  }
}

}  // namespace ez::core
