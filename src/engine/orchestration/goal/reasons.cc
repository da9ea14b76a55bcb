#include "orchestration/goal/reasons.h"

#include <algorithm>

#include "base/shortened.h"

namespace ez::orchestration::goals {
namespace {

constexpr std::size_t kMaxReasons = 100;
constexpr std::size_t kMaxReasonBytes = 2'500;

// `but`: a step that does not count.
bool has_open_task(const Goal& goal, Index requirement, Index but) {
  for (Index i = 0; i < goal.steps.size(); ++i) {
    const Step& step = goal.steps[i];
    if (i != but && step.role == Role::kWork && step.outcome == Outcome::kOpen &&
        std::ranges::count(step.requirements, requirement) != 0)
      return true;
  }
  return false;
}

}  // namespace

void add_reason(Goal& goal, std::string_view kind, const std::string& task, const std::string& text) {
  Reason reason{std::string(kind), task, shortened(text, kMaxReasonBytes)};
  const auto same = [&](const Reason& other) { return other.task == task && other.text == reason.text; };
  if (goal.reasons.size() < kMaxReasons && std::ranges::none_of(goal.reasons, same))
    goal.reasons.push_back(std::move(reason));
  goal.due = true;
}

void distrust_check(Goal& goal, Index index, Index failed, const std::string& head) {
  Requirement& requirement = goal.requirements[index];
  if (!requirement.accepted || requirement.has_held) return;
  requirement.note = "its check passes before any work for it, so it shows nothing";
  if (has_open_task(goal, index, failed)) return;  // which has this check, and tries it when it starts
  requirement.accepted = false;
  requirement.base = head;
  requirement.probe = requirement.verdict = {};
  add_reason(goal, "check_refused", "",
             requirement.id + ": " + requirement.note +
                 ". Read the code. If work is missing, use rewrite_check and retry or add its task. If other "
                 "work has made it true, use rewrite_check with `already_holds`, and drop a task that has "
                 "nothing left to do.");
}

void distrust_checks(Goal& goal, Index failed, const Value& ids, const std::string& head) {
  if (goal.steps[failed].role != Role::kWork || !ids.is_list()) return;
  for (const Index index : goal.steps[failed].requirements) {
    if (std::ranges::count(ids.as_list(), Value(goal.requirements[index].id)) != 0)
      distrust_check(goal, index, failed, head);
  }
}

}  // namespace ez::orchestration::goals
