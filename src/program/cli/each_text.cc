#include "cli/each_text.h"

#include "base/value_members.h"
#include "cli/session.h"
#include "cli/text.h"
#include "orchestration/each_job.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxFirstDiffLines = 40;
constexpr std::size_t kMaxGuideLines = 15;

std::string estimate_of_rest(const Value& run, const Value& first_output) {
  const Value& items = member_at(run, "items");
  const std::int64_t price = items.int_or("first_price_microusd", 0), left = items.int_or("left", 0);
  std::string text = "  Items left: " + std::to_string(left) + ".";
  if (price > 0)
    text += " At the first agent's price for an item, they cost " + money_text(price * left) + ".";
  if (const std::int64_t budget = run.int_or("budget_microusd", 0); budget > 0)
    text += " The budget is " + money_text(budget) + ".";
  return text + "\n" + indented_lines(first_output.string_or("models", ""), "  ", 1);
}

}  // namespace

std::string items_done_text(const Value& items) {
  const std::int64_t total = items.int_or("total", 0);
  return std::to_string(total - items.int_or("left", 0)) + " of " + std::to_string(total) + " items are done";
}

Result<std::string> first_work_text(Api& api, const std::string& run) {
  EZ_ASSIGN(const Value view, api.get(run_target(run, "?tasks=false")));
  EZ_ASSIGN(const Value changes,
            api.get(run_target(run, "/changes?task=" + std::string(orchestration::each::kFirst))));
  EZ_ASSIGN(const Value first, api.get(task_target(run, std::string(orchestration::each::kFirst))));
  const Value& output = member_at(first, "output");
  const std::string guide = indented_lines(output.string_or("guide", ""), "    ", kMaxGuideLines);
  std::string diff;
  for (const Value& file : list_at(changes, "files"))
    diff.append("--- ").append(file.string_or("path", "")).append("\n").append(file.string_or("patch", ""));
  return (diff.empty() ? ""
                       : "The first agent's change; `ez review " + run + "` shows all of it:\n" +
                             indented_lines(diff, "    ", kMaxFirstDiffLines)) +
         (guide.empty() ? "" : "  Its guide for the others:\n" + guide) + estimate_of_rest(view, output);
}

}  // namespace ez::cli
