#include "orchestration/goal/reopening.h"

#include <algorithm>

#include "orchestration/goal/asked_words.h"
#include "orchestration/goal/bookkeeping.h"
#include "orchestration/goal/disputes.h"
#include "orchestration/goal/failed_journeys.h"
#include "orchestration/goal/judging.h"
#include "orchestration/goal/reasons.h"
#include "orchestration/goal/rounds.h"

namespace ez::orchestration::goals {
namespace {

// An edit that drops a step always gives a reason.
bool was_cut_off(const Step& step, bool is_starved) {
  if (step.outcome == Outcome::kFailed) return is_starved;
  return step.outcome == Outcome::kOpen ||
         (step.outcome == Outcome::kDropped && (step.note.empty() || step.note == kStoppedNote));
}

// A failed task is not kept up to date with its requirements, and the last checks may have refused one.
bool has_present_checks(const Goal& goal, const Step& step) {
  for (std::size_t i = 0; i < step.checks.size(); ++i) {
    const Requirement& requirement = goal.requirements[step.requirements[i]];
    const bool distrusted = !requirement.accepted && goal.steps[step.checks[i]].outcome == Outcome::kDone;
    if (!is_in_force(requirement) || requirement.check_step != step.checks[i] || distrusted) return false;
  }
  return true;
}

bool is_still_wanted(const Goal& goal, Index index) {
  const Step& step = goal.steps[index];
  if (step.role == Role::kWork) return has_present_checks(goal, step);
  if (step.role == Role::kExplore) return !step.agent.empty();
  if (step.role == Role::kTests) return true;  // advance_tests() drops one that is not needed
  if (const Dispute* dispute = dispute_at(goal, index)) return is_pending(*dispute);
  if (step.role == Role::kApprove) return goal.wish_of(index) != nullptr;
  if (step.role == Role::kPlan)
    return std::ranges::count(goal.steps.begin() + index, goal.steps.end(), Role::kPlan, &Step::role) == 1;
  if (step.role != Role::kCheck) return false;  // ez adds the others again when they are due
  const Requirement& requirement = goal.requirements[step.requirements[0]];
  return requirement.check_step == index && is_in_force(requirement);
}

void reopen_round(Goal& goal, Index index) {
  end_round_without_plan(goal);
  const auto wish = std::ranges::find(goal.wishes, WishState::kPending, &Wish::state);
  open_round(goal, index, wish == goal.wishes.end() ? nullptr : &*wish);
}

void reopen_step(Goal& goal, Index index) {
  Step& step = goal.steps[index];
  step.outcome = Outcome::kOpen;
  step.note.clear();
  const auto is_its_failure = [&](const Reason& one) {
    return one.task == step.id && one.kind != kFindingRemark;
  };
  std::erase_if(goal.reasons, is_its_failure);
  std::erase_if(goal.round, is_its_failure);
  for (const Index owned : step.requirements) {
    Requirement& requirement = goal.requirements[owned];
    if (requirement.state == Standing::kOpen && !requirement.set_aside) requirement.note.clear();
  }
  if (step.role == Role::kPlan) reopen_round(goal, index);
}

void keep_unplanned_wishes(Goal& goal, bool has_new_wish) {
  if (goal.products) goal.earlier_wishes = accepted_wishes(goal);
  std::erase_if(goal.wishes, [&](const Wish& wish) { return !is_left_to_plan(wish, has_new_wish); });
  if (goal.wishes.size() >= kMaxWishes) goal.wishes.resize(kMaxWishes - 1);
  for (Wish& wish : goal.wishes) {
    wish.failures = 0;
    if (wish.state == WishState::kProposed) continue;
    if (std::exchange(wish.state, WishState::kPending) != WishState::kPending) wish.note.clear();
    wish.step = kNone;
    wish.lines.clear();
  }
}

// Going on with a goal that the planner has given up asks it to try once more.
void pursue_again(Goal& goal) {
  pursue_journeys_again(goal);
  judge_again(goal);
  for (Requirement& requirement : goal.requirements) {
    if (!is_unmet(requirement)) continue;
    requirement.set_aside = false;
    requirement.renewals = 0;
    if (requirement.state == Standing::kUncheckable) requirement.state = Standing::kOpen;
  }
}

}  // namespace

bool is_worth_reopening(const Goal& goal) {
  const bool has_room =
      goal.steps.size() < kMaxPlanSteps / 10 * 9 && goal.text_bytes < std::int64_t{kMaxPlanBytes} / 10 * 9;
  return goal.stop != Stop::kNot && has_room;
}

bool is_left_to_plan(const Wish& wish, bool has_new_wish) {
  if (wish.text.empty()) return wish.state != WishState::kAccepted;
  return wish.state == WishState::kPending || wish.state == WishState::kProposed ||
         (wish.first && wish.state == WishState::kFailed && !has_new_wish);
}

Goal reopened(Goal goal, const std::vector<Index>& starved, bool has_new_wish) {
  if (goal.stop == Stop::kStalled || goal.stop == Stop::kSetAside || goal.stop == Stop::kRounds)
    pursue_again(goal);
  goal.stop = Stop::kNot;
  goal.stop_note.clear();
  goal.recorded.clear();
  goal.closing = goal.published = goal.finished = false;
  goal.rounds = goal.idle_rounds = goal.quiet_rounds = 0;
  keep_unplanned_wishes(goal, has_new_wish);
  for (Index i = 0; i < goal.steps.size(); ++i) {
    Step& step = goal.steps[i];
    if (!was_cut_off(step, std::ranges::count(starved, i) != 0)) continue;
    if (is_still_wanted(goal, i)) {
      reopen_step(goal, i);
    } else if (step.role == Role::kWork) {
      step.outcome = Outcome::kFailed;  // so that what depends on it waits for the planner
      step.note = "its checks have changed";
      add_reason(goal, "task_failed", step.id, step.note);
    } else if (step.outcome == Outcome::kOpen) {
      step.outcome = Outcome::kDropped;
    }
  }
  return goal;
}

}  // namespace ez::orchestration::goals
