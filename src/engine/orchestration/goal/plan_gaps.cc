#include "orchestration/goal/plan_gaps.h"

#include <algorithm>
#include <set>

#include "base/name_list.h"
#include "base/value_members.h"
#include "orchestration/goal/access.h"
#include "orchestration/goal/design.h"
#include "orchestration/goal/disputes.h"
#include "orchestration/goal/exploration.h"
#include "orchestration/goal/jobs.h"
#include "orchestration/goal/launch.h"

namespace ez::orchestration::goals {
namespace {

bool is_attended(const Goal& goal, const Requirement& requirement, bool owned) {
  if (!is_unmet(requirement) || requirement.set_aside || requirement.state == Standing::kUncheckable)
    return true;
  return owned || awaits_access_fixture(goal, requirement) ||
         (requirement.test_pending && requirement.probe.bool_or("held_before", false)) ||
         requirement.awaits_verdict || requirement.awaits_repair ||
         (requirement.guard && requirement.check_step != kNone &&
          goal.steps[requirement.check_step].outcome == Outcome::kOpen);
}

// Those of the first milestone that is not reached, and those of none.
std::vector<std::string> requirements_without_task(const Goal& goal) {
  const std::vector<bool> live = live_steps(goal);
  std::set<Index> owned;
  for (Index i = 0; i < goal.steps.size(); ++i) {
    const Step& step = goal.steps[i];
    if (live[i] && step.role == Role::kWork) owned.insert(step.requirements.begin(), step.requirements.end());
  }
  Index current = kNone;
  for (const Requirement& requirement : goal.requirements) {
    if (!is_attended(goal, requirement, false)) current = std::min(current, requirement.milestone);
  }
  std::vector<std::string> ids;
  for (Index i = 0; i < goal.requirements.size(); ++i) {
    const Requirement& requirement = goal.requirements[i];
    const bool due = requirement.milestone == kNone || requirement.milestone <= current;
    if (due && !is_attended(goal, requirement, owned.contains(i) || is_disputed(goal, i)))
      ids.push_back(requirement.id);
  }
  return ids;
}

}  // namespace

std::vector<std::string> plan_gaps(const Goal& goal, const Value::List& edits, Index planner) {
  std::vector<std::string> gaps;
  const Wish* wish = goal.wish_of(planner);
  const auto names_requirement = [](const Value& edit) {
    return edit.string_or("edit", "").ends_with("_requirement") || edit.string_or("edit", "") == "add_area" ||
           (edit.string_or("edit", "") == kAddJobEdit &&
            !(list_at(edit, "requirements").empty() && list_at(edit, "takes").empty()));
  };
  if (wish != nullptr && wish->first && std::ranges::none_of(edits, names_requirement)) {
    gaps.emplace_back(std::string("the plan has no requirement for what the person asks; ") +
                      (has_jobs(goal) ? "give add_job `requirements`" : "use add_requirement"));
  } else if (wish != nullptr && edits.empty()) {
    gaps.emplace_back("the plan has no edit for what the person asks");
  }
  if (std::string gap = design_gap(goal, edits); !gap.empty()) gaps.push_back(std::move(gap));
  if (std::string gap = access_gap(goal, edits); !gap.empty()) gaps.push_back(std::move(gap));
  if (std::string gap = launch_gap(goal, edits, planner); !gap.empty()) gaps.push_back(std::move(gap));
  // What has happened since the planner began gets a round of its own.
  const auto has_failed = [](const Reason& reason) { return reason.kind != kFindingRemark; };
  if (std::ranges::any_of(goal.reasons, has_failed)) return gaps;
  if (const auto ids = unanswered_gaps(goal); !ids.empty())
    gaps.push_back("there is no answer to " + name_list(ids) + "; use answer_gap");
  if (const auto ids = requirements_without_task(goal); !ids.empty()) {
    gaps.push_back("no task that can run completes " + name_list(ids) +
                   "; add or retry one, renew what it waits for, or use set_aside");
  }
  return gaps;
}

}  // namespace ez::orchestration::goals
