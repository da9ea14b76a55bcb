#include "orchestration/goal/course.h"

#include <algorithm>

#include "base/shortened.h"
#include "base/value_members.h"
#include "orchestration/goal/access.h"
#include "orchestration/goal/bookkeeping.h"
#include "orchestration/goal/disputes.h"
#include "orchestration/goal/edits.h"
#include "orchestration/goal/exploration.h"
#include "orchestration/goal/jobs.h"
#include "orchestration/goal/judging.h"
#include "orchestration/goal/plan_gaps.h"
#include "orchestration/goal/reasons.h"
#include "orchestration/goal/repairs.h"
#include "orchestration/goal/rounds.h"
#include "orchestration/goal/starter.h"
#include "orchestration/goal/sync.h"
#include "orchestration/goal/test_files.h"
#include "orchestration/goal/test_writers.h"
#include "orchestration/goal/verification.h"
#include "orchestration/goal/waves.h"

namespace ez::orchestration::goals {
namespace {

constexpr std::int64_t kMaxQuietRounds = 6;  // then the planner waits until nothing runs
constexpr std::string_view kUncheckable = "it cannot be checked: ";

void end_check(Goal& goal, Index index, const Ending& ending, const Moment& moment) {
  const Step& step = goal.steps[index];
  Requirement& requirement = goal.requirements[step.requirements[0]];
  if (ending.outcome != Outcome::kDone) {
    if (ending.outcome == Outcome::kDropped) return;
    const bool uncheckable = requirement.is_optional || ending.message.starts_with(kUncheckable);
    if (uncheckable) requirement.state = Standing::kUncheckable;
    requirement.note = uncheckable ? step.note : "it has no usable check: " + step.note;
    if (!requirement.is_optional)
      add_reason(goal, "check_refused", step.id, "no check for " + requirement.id + ": " + ending.message);
    return;
  }
  const bool passes = ending.output.bool_or("passes", false);
  requirement.check = ending.output.string_or("script", "");
  requirement.accepted = true;
  const std::string& writer = goal.steps[relays_test(step) ? step.dependencies[0] : index].agent;
  if (goal.products && !writer.empty()) requirement.writer = writer;
  if (requirement.state == Standing::kUncheckable) requirement.state = Standing::kOpen;
  requirement.probe = Value::Map{{"task", step.id},
                                 {"written_by", step.agent.empty() ? Value() : Value(step.agent)},
                                 {"commit", step.commit},
                                 {"held_before", passes}};
  if (ending.strict && ending.output.bool_or("earlier_run", false))
    requirement.probe.set("earlier_run", true);
  if (relays_test(step)) {
    requirement.probe.set("written_by", goal.steps[step.dependencies[0]].agent);
    return;  // the branch does not have these tests yet
  }
  // A merge that is under way has not run this check.
  if (step.commit != moment.head || (passes && moment.merging)) {
    requirement.awaits_verdict = requirement.guard;
    requirement.has_held = requirement.has_held || passes;
    return;
  }
  requirement.verdict = Value::Map{{"commit", step.commit}, {"passed", passes}, {"task", step.id}};
  if (passes) {
    set_holds(goal, requirement);
    note_company(goal, requirement, false);
  } else if (requirement.has_held && step.agent.empty()) {
    requirement.state = Standing::kBroken;
    requirement.note = "its check fails: " + shortened(ending.output.string_or("printed", ""), kMaxNoteBytes);
  }
}

bool has_several_checks(const Goal& goal, const Step& step) {
  if (!step.verify.empty()) return true;
  if (!goal.products) return step.checks.size() > 1;
  for (std::size_t i = 0; i < step.checks.size(); ++i) {
    const Requirement& one = goal.requirements[step.requirements[i]];
    if (one.check_step != step.checks[i] || one.check != goal.requirements[step.requirements[0]].check)
      return true;
  }
  return false;
}

void end_work(Goal& goal, Index index, const Ending& ending) {
  const Step& step = goal.steps[index];
  if (ending.outcome == Outcome::kFailed) {
    add_reason(goal, "task_failed", step.id,
               ending.message + (ending.findings.empty() ? "" : "\n" + ending.findings));
  }
  end_repair(goal, index);
  if (ending.outcome == Outcome::kDone) {
    land_test_files(goal, index);
    goal.steps[index].files = {};
  }
  for (std::size_t i = 0; i < step.requirements.size(); ++i) {
    Requirement& requirement = goal.requirements[step.requirements[i]];
    if (!is_in_force(requirement) ||
        requirement.check_step != (i < step.checks.size() ? step.checks[i] : kNone))
      continue;
    if (requirement.of_job && ending.outcome == Outcome::kDone) take_own_tests(goal, step, requirement);
    if (ending.outcome == Outcome::kDone && !ending.landed.empty()) {
      set_holds(goal, requirement);
      requirement.verdict = Value::Map{{"commit", ending.landed}, {"passed", true}, {"task", step.id}};
      if (!ending.clean) requirement.verdict.set("clean", false);
      note_company(goal, requirement, !requirement.of_job && has_several_checks(goal, step));
      if (goal.samples) requirement.outdated_steps = std::ssize(goal.steps);
    } else if (requirement.state == Standing::kHolds) {
      continue;
    } else if (ending.outcome == Outcome::kDone) {
      requirement.awaits_verdict = true;
      requirement.verdict = {};
    } else if (ending.outcome == Outcome::kFailed && !requirement.set_aside) {
      requirement.note = "task " + step.id + " failed: " + step.note;
    }
  }
  if (ending.outcome == Outcome::kDone && is_checked_beside_jobs(goal, step))
    begin_baseline(goal, ending.landed);
}

void close(Goal& goal) {
  goal.closing = true;
  for (Step& step : goal.steps) {
    if (step.outcome == Outcome::kOpen) step.outcome = Outcome::kDropped;
  }
  if (!goal.samples && has_final_record(goal)) record_requirements(goal);
}

bool check_before_planning(Goal& goal, const Moment& moment) {
  if (std::ranges::any_of(goal.requirements, is_access) && begin_verification(goal, moment, Scope::kAwaiting))
    return true;
  if (!needs_planner(goal)) return explore_finished_product(goal, moment) || begin_last_checks(goal, moment);
  if (goal.samples) return begin_verification(goal, moment, Scope::kMilestone);
  const bool suspects = std::ranges::count(goal.reasons, "task_failed", &Reason::kind) != 0;
  return begin_verification(goal, moment, suspects ? Scope::kAll : Scope::kNotHolding);
}

bool plans_beside_explorer(const Goal& goal) {
  return goal.stop == Stop::kNot && has_open(goal, Role::kExplore) && needs_planner(goal);
}

// The last checks use the cores while the explorer waits for its model. They are repeated if it finds faults.
bool only_explores(const Goal& goal) {
  return goal.wide && has_starter(goal) && !has_jobs(goal) && !goal.closing && goal.stop == Stop::kNot &&
         has_open(goal, Role::kExplore) && !needs_planner(goal) &&
         std::ranges::count(live_steps(goal), true) == 1;
}

void go_on_idle(Goal& goal, const Moment& moment) {
  if (begin_sync(goal, moment, true)) return;
  if (goal.stop == Stop::kNot && (check_before_planning(goal, moment) || plan_on(goal))) return;
  if (!begin_last_checks(goal, moment)) close(goal);
}

// The planner has to know which of the requirements that the goal began with hold.
bool is_starting(const Goal& goal) {
  const auto is_given = [](const Step& step) {
    return step.role == Role::kCheck && step.agent.empty() && !relays_test(step) &&
           step.outcome == Outcome::kOpen;
  };
  return goal.rounds == 0 && std::ranges::any_of(goal.steps, is_given);
}

Status check_takes_changes(const Goal& goal) {
  if (!goal.closing && goal.stop == Stop::kNot) return {};
  return Error(Code::WrongState, "the goal is ending",
               goal.published ? "Comment on its pull request, or change the goal when the run is over."
                              : "Change it when the run is over; a new run then goes on with it.");
}

}  // namespace

Status add_wish(Goal& goal, Wish wish) {
  EZ_TRY(check_takes_changes(goal));
  if (goal.wishes.size() >= kMaxWishes || goal.rounds >= kMaxRounds)
    return Error(Code::WrongState, "this run takes no more changes",
                 "Change the goal when the run is over; a new run then goes on with it.");
  goal.wishes.push_back(std::move(wish));
  goal.due = true;
  return {};
}

Result<std::vector<std::string>> edit_by_hand(Goal& goal, const Value& edits, const std::string& by,
                                              const std::string& why, const Moment& moment) {
  EZ_TRY(check_takes_changes(goal));
  EZ_ASSIGN(auto lines, apply_edits(goal, edits, {Authority::kPerson, by, moment.head}));
  goal.idle_rounds = goal.quiet_rounds = 0;
  add_change(goal, {moment.now_ms, by, shortened(why, kMaxSummaryBytes), "", lines});
  return lines;
}

void add_finding(Goal& goal, Index step, const std::string& text) {
  if (goal.steps[step].is_job) return note_report_of_job(goal, step, text);
  add_reason(goal, kFindingRemark, goal.steps[step].id, text);
}

void stop_goal(Goal& goal, Stop stop, const std::string& note) {
  if (goal.stop != Stop::kNot) return;
  goal.stop = stop;
  goal.stop_note = shortened(note, kMaxNoteBytes);
  goal.due = true;
}

std::optional<Refusal> judge_output(const Goal& goal, Index step, const Value& output, const Moment& moment) {
  const Role role = goal.steps[step].role;
  if (role == Role::kPlan) {
    const Value& edits = member_at(output, "edits");
    if (!edits.is_list())
      return Refusal{Error(Code::PlanInvalid, "the planner's output has no list `edits`")};
    const auto tried = try_plan(goal, step, edits, moment);
    if (!tried.ok()) return Refusal{tried.error()};
    const std::vector<std::string> gaps = plan_gaps(tried->goal, edits.as_list(), step);
    if (!gaps.empty()) return Refusal{Error(Code::PlanInvalid, gaps.front())};
  }
  if (goal.steps[step].drafting)
    return Refusal{
        Error(Code::CheckRefused, "its tests have not run; goals need `ez agent` of this version")};
  if (role == Role::kTests) {
    if (const Status kept = can_keep_test_files(goal, list_at(output, "files")); !kept.ok())
      return Refusal{kept.error(), true};
  }
  if (role != Role::kCheck) return std::nullopt;
  if (const std::string why(output.string_or("refused", "")); !why.empty() && relays_test(goal.steps[step]))
    return Refusal{Error(Code::CheckRefused, why), true};
  if (const std::string why(output.string_or("cannot_be_checked", "")); !why.empty())
    return Refusal{Error(Code::CheckRefused, std::string(kUncheckable) + shortened(why, kMaxNoteBytes)),
                   true};
  const Requirement& requirement = goal.requirements[goal.steps[step].requirements[0]];
  const std::string_view script = output.string_or("script", "");
  const bool seen = output.bool_or("seen_to_fail", false) || requirement.is_optional;
  if (script.empty() || script.size() > kMaxCheckBytes || !seen ||
      (output.bool_or("passes", false) && !requirement.guard))
    return Refusal{Error(Code::CheckRefused,
                         "its worker did not see the check fail; goals need `ez agent` of this version")};
  std::size_t bytes = script.size();
  for (const Requirement& other : goal.requirements)
    bytes += other.accepted && is_in_force(other) ? other.check.size() : 0;
  if (bytes <= kMaxAllCheckBytes) return std::nullopt;
  return Refusal{Error(Code::CheckRefused, "the checks of a goal have at most 2 MiB together"), true};
}

void end_step(Goal& goal, Index index, const Ending& ending, const Moment& moment) {
  Step& step = goal.steps[index];
  step.outcome = ending.outcome;
  if (ending.outcome != Outcome::kDone) step.note = shortened(ending.message, kMaxNoteBytes);
  goal.due = true;
  if (ending.out_of_money) stop_goal(goal, Stop::kBudget);
  take_sampled(goal, index, ending);
  if (has_jobs(goal) && !ending.landed.empty() && step.role != Role::kRecord) ++goal.explored.merges;
  switch (step.role) {
    case Role::kPlan:
      return end_plan(goal, index, ending, moment);
    case Role::kApprove:
      return end_approval(goal, index, ending, moment);
    case Role::kCheck:
      return end_check(goal, index, ending, moment);
    case Role::kWork:
      return end_work(goal, index, ending);
    case Role::kVerify:
      return end_verification(goal, index, ending, moment);
    case Role::kSync:
      return end_sync(goal, index, ending, moment);
    case Role::kRecord:
      return end_record(goal, index, ending);
    case Role::kTests:
      return end_tests(goal, index, ending);
    case Role::kDispute:
      return end_dispute(goal, index, ending, moment);
    case Role::kExplore:
      return (step.judges ? end_judgement : end_exploration)(goal, index, ending, moment);
  }
}

void advance(Goal& goal, const Moment& moment) {
  if (!goal.closing) {
    advance_access(goal);
    advance_disputes(goal, moment);
    advance_tests(goal);
    begin_repair(goal);
    const std::vector<bool> live = live_steps(goal);
    const bool idle = std::ranges::count(live, true) == (plans_beside_explorer(goal) ? 1 : 0);
    if (!idle) begin_sync(goal, moment, false);
    if (!idle) begin_due_checks(goal, moment);
    const bool may_plan = goal.stop == Stop::kNot && goal.rounds < kMaxRounds && !is_starting(goal) &&
                          !has_open(goal, Role::kPlan) && !has_open(goal, Role::kApprove) &&
                          !has_open(goal, Role::kSync);
    const auto wish = std::ranges::find(goal.wishes, WishState::kPending, &Wish::state);
    if (may_plan && wish != goal.wishes.end()) {
      begin_round(goal, &*wish);
      if (has_jobs(goal) && !moment.merging && !has_open(goal, Role::kVerify))
        begin_verification(goal, moment, Scope::kAwaiting);
    } else if (idle) {
      if (wish != goal.wishes.end()) stop_goal(goal, Stop::kRounds);
      go_on_idle(goal, moment);
    } else if (may_plan && !goal.reasons.empty() && goal.quiet_rounds < kMaxQuietRounds &&
               !relays_verdicts(goal) && !has_open(goal, Role::kVerify)) {
      begin_round(goal, nullptr);
    } else if (goal.stop == Stop::kNot && !moment.merging && !has_open(goal, Role::kVerify)) {
      begin_verification(goal, moment, Scope::kAwaiting);
    }
    explore_milestone(goal, moment);
    if (only_explores(goal)) begin_last_checks(goal, moment);
    begin_drafts(goal);
  }
  if (goal.closing && !has_open(goal, Role::kRecord) && !has_open(goal, Role::kVerify) &&
      !verify_after_failed_record(goal, moment)) {
    const auto has_changed = [](const Step& step) {
      return step.role == Role::kWork && step.outcome == Outcome::kDone;
    };
    goal.published = goal.publishes && std::ranges::any_of(goal.steps, has_changed);
    goal.finished = true;
  }
  if (goal.products) goal.tests.begun_steps = std::ssize(goal.steps);
  goal.due = false;
}

}  // namespace ez::orchestration::goals
