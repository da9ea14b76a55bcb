#include "orchestration/file/advice.h"

#include <algorithm>

#include "orchestration/dag.h"
#include "orchestration/file/shell_place.h"

namespace ez::orchestration {
namespace {

// Sets aside all that is left of the run's budget while it works; core/budget.cc has the rule.
bool takes_all(const Task& task) { return !task.compensates && !task.budget_microusd && task.workflow; }

// Two tasks that nothing puts into an order, or one of which several work at once; by index, the same twice
// for the latter. Empty: they follow each other anyway.
std::vector<std::uint32_t> side_by_side(const Workflow& workflow) {
  std::vector<std::uint32_t> takers;
  for (const std::uint32_t index : topological_order(workflow.tasks)) {
    const Task& task = workflow.tasks[index];
    if (!takes_all(task)) continue;
    if (task.for_each && task.max_parallel != 1) return {index, index};
    takers.push_back(index);
  }
  const std::size_t at = first_unordered(workflow.tasks, takers);
  if (at == takers.size()) return {};
  return {takers[at], takers[at + 1]};
}

constexpr std::size_t kMaxScriptAdvice = 100;

Advice on_open_document(const std::string& task, std::string_view key, const OpenDocument& open) {
  const std::string end = "`" + open.end + "`";
  return {"the here-document of `" + std::string(key) + "` of the task `" + task +
              "` never ends: no line is just " + end +
              ", so the shell takes the rest of the script for its text",
          open.indented ? "Write " + end + " without blanks around it, in the first column of the script."
                        : "End it with a line that is just " + end + "."};
}

}  // namespace

std::vector<Advice> advice_on(const Workflow& workflow) {
  std::vector<Advice> out;
  for (const Task& task : workflow.tasks) {
    for (const auto& [key, script] : {std::pair("run", &task.run), std::pair("verify", &task.verify)}) {
      if (!*script || out.size() >= kMaxScriptAdvice) continue;
      if (const auto open = find_open_document(**script))
        out.push_back(on_open_document(task.id, key, *open));
      if ((*script)->source().find('\r') == std::string::npos) continue;
      out.push_back({"`" + std::string(key) + "` of the task `" + task.id +
                         "` has a carriage return (CR), which the shell takes for a part of its text",
                     "Unless you mean that, end the script's lines with \\n alone."});
    }
  }
  const bool has_parts = std::any_of(workflow.tasks.begin(), workflow.tasks.end(),
                                     [](const Task& task) { return task.budget_microusd.has_value(); });
  if (workflow.budget_microusd == 0 || has_parts || workflow.optimizer) return out;
  const std::vector<std::uint32_t> pair = side_by_side(workflow);
  if (pair.empty()) return out;
  const std::string first = "`" + workflow.tasks[pair[0]].id + "`";
  const std::string who =
      pair[0] == pair[1] ? "the items of " + first
                         : first + " and `" + workflow.tasks[pair[1]].id + "` could work side by side and";
  out.push_back({"the run has a budget and no task has one: " + who +
                     " will work one at a time, because each sets aside all that is left",
                 "Give each task a part, for example `budget: {cost_usd: 2}`."});
  return out;
}

}  // namespace ez::orchestration
