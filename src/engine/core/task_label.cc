#include "core/task_label.h"

#include "base/display_text.h"
#include "base/headline.h"
#include "core/each_view.h"
#include "core/goal_run.h"
#include "core/variables.h"
#include "orchestration/each_job.h"

namespace ez::core {
namespace {

constexpr std::size_t kMaxTaskLabelWidth = 100;

std::string whole_step_label(const goals::Goal& goal, const goals::Step& step) {
  if (step.requirements.empty()) return step.title.empty() ? headline_of(step.prompt + step.run) : step.title;
  const goals::Requirement& first = goal.requirements[step.requirements[0]];
  if (step.role == goals::Role::kCheck)
    return first.is_optional ? "Run the project's tests" : step.title + ": " + first.text;
  if (!step.title.empty()) return step.title;
  const std::size_t more = step.requirements.size() - 1;
  return "Build " + first.id + (more == 0 ? "" : " and " + std::to_string(more) + " more") + ": " +
         first.text;
}

std::string batch_label(const Value& items) {
  if (!items.is_list() || items.as_list().empty() || !items.as_list()[0].is_string()) return "";
  const std::size_t more = items.as_list().size() - 1;
  return printable(
             clipped(orchestration::each::name_of_item(items.as_list()[0].as_string()), kMaxTaskLabelWidth)) +
         (more == 0 ? "" : " and " + std::to_string(more) + " more");
}

}  // namespace

std::string task_label(const Run& run, std::uint32_t index) {
  const goals::Step* step = step_of(run, index);
  if (run.tasks[index].instance != kNoInstance && is_each_job(run)) {
    if (std::string label = batch_label(item_of(run, run.tasks[index])); !label.empty()) return label;
  }
  if (step == nullptr) return run.key_of(run.tasks[index]);
  std::string label = printable(clipped(whole_step_label(*run.goal, *step), kMaxTaskLabelWidth));
  label.erase(label.find_last_not_of(". ") + 1);
  return label.empty() ? step->id : label;
}

std::string quoted_task_label(const Run& run, std::uint32_t index) {
  return step_of(run, index) == nullptr ? task_label(run, index) : '"' + task_label(run, index) + '"';
}

}  // namespace ez::core
