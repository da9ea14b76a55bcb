#include "engine/each_items.h"

#include <set>

#include "base/split.h"
#include "base/value_members.h"
#include "core/each_budget.h"
#include "core/each_view.h"
#include "orchestration/each_job.h"
#include "prompts/prompts.h"

namespace ez::engine {
namespace {

bool is_listed_batch(const core::Run& run, const core::Task& task) {
  return task.instance != core::kNoInstance && core::is_priced_by_items(run) &&
         run.definition_of(task).id != orchestration::each::batch_task(orchestration::each::kFixRound);
}

}  // namespace

void add_left_out_edits(protocol::WorkItem& item, const core::Run& run, const core::Task& task) {
  if (!is_listed_batch(run, task)) return;
  const auto left_out = core::left_out_edits(run);
  std::set<std::string> failures;
  for (const std::string& name : core::item_names(run, task)) {
    if (const auto found = left_out.find(name); found != left_out.end()) failures.insert(found->second);
  }
  if (failures.empty()) return;
  const std::string all = join_texts(std::vector(failures.begin(), failures.end()), "\n\n");
  item.prompt += "\n\n" + prompts::text("each/left-out", {{"failures", all}});
}

void add_separable_items(protocol::WorkItem& item, const core::Run& run, const core::Task& task) {
  if (!is_listed_batch(run, task)) return;
  const bool are_all =
      task.get().handed_back || run.definition_of(task).id == orchestration::each::batch_task(1);
  const auto left_out = core::left_out_edits(run);
  Value::List names = list_at(item.checks, orchestration::each::kSeparableItems);
  for (std::string& name : core::item_names(run, task)) {
    if (are_all || left_out.contains(name)) names.emplace_back(std::move(name));
  }
  item.checks.set(orchestration::each::kSeparableItems, std::move(names));
}

}  // namespace ez::engine
