#include "orchestration/goal/verification.h"

#include <algorithm>
#include <map>
#include <set>

#include "base/sha256.h"
#include "base/shortened.h"
#include "base/value_members.h"
#include "orchestration/goal/access.h"
#include "orchestration/goal/bookkeeping.h"
#include "orchestration/goal/edits.h"
#include "orchestration/goal/jobs.h"
#include "orchestration/goal/reasons.h"
#include "orchestration/goal/repairs.h"
#include "orchestration/goal/waves.h"

namespace ez::orchestration::goals {
namespace {

constexpr std::size_t kMaxVerifiers = 8;
constexpr std::size_t kChecksPerVerifier = 10;
constexpr std::ptrdiff_t kMaxRecordsInRow = 3;  // a flaky check changes the states again and again

std::vector<Index> unchecked_milestones(const Goal& goal) {
  std::set<Index> holding, unmet;
  for (const Requirement& requirement : goal.requirements) {
    if (requirement.state == Standing::kHolds) holding.insert(requirement.milestone);
    if (is_unmet(requirement)) unmet.insert(requirement.milestone);
  }
  std::vector<Index> reached;
  for (const Index index : holding) {
    if (index != kNone && !unmet.contains(index) && !goal.milestones[index].checked) reached.push_back(index);
  }
  return reached;
}

// A planner has given its check, which fails until a task works on it.
bool waits_for_its_task(const Goal& goal, const Requirement& requirement) {
  if (requirement.guard || requirement.gradual || requirement.has_held || requirement.of_job) return false;
  const auto check = goal.steps.begin() + requirement.check_step;
  const auto has_check = [&](const Step& step) {
    return std::ranges::count(step.checks, requirement.check_step) != 0;
  };
  return std::ranges::find(goal.steps, Role::kPlan, &Step::role) < check &&
         std::ranges::none_of(goal.steps, has_check);
}

bool needs_verdict(const Goal& goal, const Requirement& requirement, const std::string& head, Scope scope) {
  if (!requirement.accepted || requirement.test_pending || !is_in_force(requirement)) return false;
  if (awaits_routes(goal, requirement) || requirement.example == Example::kFails) return false;
  if (requirement.awaits_repair && requirement.awaits_verdict) return true;
  const Value& verdict = requirement.verdict;
  const bool may_share = scope != Scope::kAll && requirement.passed_alone;
  // By a forced merge, which may not have moved the head after all.
  const bool withdrawn = goal.samples && requirement.awaits_verdict && verdict.bool_or("passed", false);
  if (!withdrawn && !verdict.string_or("task", "").empty() && verdict.string_or("commit", "") == head &&
      verdict.bool_or("clean", true) && (may_share || !verdict.bool_or("shared", false)))
    return false;
  const bool holds = requirement.state == Standing::kHolds;
  if (scope == Scope::kAwaiting) return requirement.awaits_verdict && !holds;
  if (scope == Scope::kMilestone) return !waits_for_its_task(goal, requirement);
  return scope == Scope::kAll || holds == (scope == Scope::kHolding);
}

// Another text when the final record has to be written again.
std::string digest_of_states(const Goal& goal) {
  const auto is_done_work = [](const Step& step) {
    return step.role == Role::kWork && step.outcome == Outcome::kDone;
  };
  std::string text = std::to_string(std::ranges::count_if(goal.steps, is_done_work)) + " " +
                     std::to_string(goal.milestones.size());
  for (const Requirement& one : goal.requirements)
    text.append(to_text(one.state))
        .append(one.of_job ? std::string(to_text(one.example)) : std::to_string(one.check_step))
        .append(one.note) += '\n';
  return sha256_hex(text);
}

bool may_record_again(const Goal& goal) {
  const auto other = std::find_if(goal.steps.rbegin(), goal.steps.rend(), [](const Step& step) {
    return step.role != Role::kRecord && step.role != Role::kVerify;
  });
  return std::ranges::count(goal.steps.rbegin(), other, Role::kRecord, &Step::role) < kMaxRecordsInRow;
}

// Of a requirement that has held, a verdict counts although the branch has moved on, unless it has a newer
// one.
bool takes_verdict(const Goal& goal, const Requirement& requirement, Index step, bool passed,
                   const Moment& moment) {
  // A check that was accepted later is another one.
  if (!is_in_force(requirement) || !requirement.accepted ||
      (!requirement.of_job && requirement.check_step > step) || requirement.example == Example::kFails ||
      step < requirement.older_steps)
    return false;
  const bool holds = requirement.state == Standing::kHolds;
  if (goal.samples && (holds || requirement.awaits_repair)) return step >= requirement.outdated_steps;
  return goal.steps[step].commit == moment.head && (holds || !passed || !moment.merging);
}

void take_failure(Goal& goal, Requirement& requirement, const Step& step, const Value& said) {
  const std::string printed(said.string_or("printed", ""));
  const std::string why = said.is_null() ? "its check could not be run: " + step.note
                                         : "its check fails: " + shortened(printed, kMaxNoteBytes);
  if (requirement.awaits_repair) requirement.note.clear();
  if (requirement.note.empty()) requirement.note = why;
  if (is_access(requirement) && requirement.state == Standing::kOpen && !said.is_null())
    return repair_without_cause(goal, requirement);
  if (!requirement.has_held || (requirement.state == Standing::kBroken && !requirement.awaits_repair)) return;
  requirement.state = Standing::kBroken;
  const std::string cause = goal.samples ? take_cause(requirement, member_at(said, "broken_by")) : "";
  if (!requirement.awaits_repair)
    add_reason(goal, "broken", "", requirement.id + " no longer holds\n" + cause + printed + step.note);
}

// By the number of its check's step. Null: it does not hold, or has another check by now.
Requirement* holder_of_check(Goal& goal, const Value& number) {
  if (!number.is_int() || number.as_int() < 0 || number.as_int() >= std::ssize(goal.steps)) return nullptr;
  const Step& check = goal.steps[static_cast<Index>(number.as_int())];
  if (check.role != Role::kCheck) return nullptr;
  Requirement& one = goal.requirements[check.requirements[0]];
  return one.check_step == number.as_int() && one.state == Standing::kHolds ? &one : nullptr;
}

}  // namespace

bool begin_verification(Goal& goal, const Moment& moment, Scope scope) {
  if (scope == Scope::kHolding || scope == Scope::kMilestone) {
    for (const Index index : unchecked_milestones(goal)) goal.milestones[index].checked = true;
  }
  std::vector<std::vector<Index>> due;  // those with one check stay together
  std::map<std::string_view, std::size_t> places;
  for (Index i = 0; i < goal.requirements.size(); ++i) {
    if (!needs_verdict(goal, goal.requirements[i], moment.head, scope)) continue;
    const Requirement& one = goal.requirements[i];
    const auto [place, is_new] =
        places.emplace(is_read_from_suite(goal, one) ? std::string_view() : one.check, due.size());
    (is_new || !goal.products ? due.emplace_back() : due[place->second]).push_back(i);
  }
  const std::size_t parts =
      std::min(kMaxVerifiers, (due.size() + kChecksPerVerifier - 1) / kChecksPerVerifier);
  for (std::size_t part = 0; part < parts; ++part) {
    Step& step = goal.steps[add_own_step(goal, Role::kVerify, "Check the requirements")];
    step.commit = moment.head;
    step.alone = goal.samples && scope == Scope::kAll;
    for (std::size_t i = part; i < due.size(); i += parts)
      step.requirements.insert(step.requirements.end(), due[i].begin(), due[i].end());
  }
  return parts > 0;
}

bool begin_due_checks(Goal& goal, const Moment& moment) {
  if (!goal.samples || goal.stop != Stop::kNot || has_open(goal, Role::kVerify) ||
      has_open(goal, Role::kSync))
    return false;
  // What has broken one requirement may have broken more, and its repair has to know them.
  const auto lacks_cause = [](const Requirement& one) {
    return one.awaits_repair && one.awaits_verdict && is_in_force(one);
  };
  const bool due = std::ranges::any_of(goal.requirements, lacks_cause) ||
                   (has_unchecked_milestone(goal) && has_open(goal, Role::kWork));
  return due && begin_verification(goal, moment, Scope::kHolding);
}

bool begin_last_checks(Goal& goal, const Moment& moment) {
  if (goal.samples && has_final_record(goal) && may_record_again(goal)) {
    if (begin_verification(goal, moment, Scope::kNotHolding)) return true;
    if (std::string digest = digest_of_states(goal); digest != goal.recorded) {
      goal.recorded = std::move(digest);
      record_requirements(goal);
      return true;
    }
  }
  return begin_verification(goal, moment, Scope::kAll);
}

void end_verification(Goal& goal, Index index, const Ending& ending, const Moment& moment) {
  const Step& step = goal.steps[index];
  if (ending.outcome == Outcome::kDropped) return;
  if (const std::string_view failure = ending.output.string_or("baseline_failure", ""); !failure.empty())
    add_reason(goal, kFindingRemark, step.id,
               "tests fail with the files of the first plan:\n" + std::string(failure));
  for (const Index checked : step.requirements) {
    Requirement& requirement = goal.requirements[checked];
    const Value& said = member_at(member_at(ending.output, "verdicts"), requirement.id);
    const bool passed = said.bool_or("passed", false);
    if (!takes_verdict(goal, requirement, index, passed, moment)) continue;
    const std::optional<std::string> green = last_passed(requirement);
    requirement.awaits_verdict = false;
    requirement.verdict = Value::Map{{"commit", step.commit},
                                     {"passed", passed},
                                     {"task", step.id},
                                     {"took_ms", said.int_or("took_ms", 0)},
                                     {"output_sha256", shortened(said.string_or("output_sha256", ""), 64)}};
    if (ending.strict && said.bool_or("early", false) && !requirement.has_held) {
      distrust_check(goal, checked, kNone, moment.head);
      continue;
    }
    if (!passed) {
      if (goal.samples && green) requirement.verdict.set("last_passed", *green);
      take_failure(goal, requirement, step, said);
      continue;
    }
    set_holds(goal, requirement);
    note_company(goal, requirement, !step.alone && requirement.passed_alone && said.bool_or("shared", false));
  }
}

void take_sampled(Goal& goal, Index index, const Ending& ending) {
  if (!goal.samples || ending.landed.empty()) return;
  for (const std::string& id : texts_at(ending.sampled, "in_suite")) {
    const Index shown = goal.find_requirement(id);
    if (shown == kNone) continue;
    Requirement& one = goal.requirements[shown];
    if (one.state != Standing::kHolds || !is_read_from_suite(goal, one)) continue;
    one.verdict = Value::Map{{"commit", ending.landed}, {"passed", true}, {"task", goal.steps[index].id}};
    one.outdated_steps = std::ssize(goal.steps);
    note_company(goal, one, false);
  }
  for (const std::string_view result : {"passed", "shared", "failed"}) {
    for (const Value& number : list_at(ending.sampled, result)) {
      Requirement* requirement = holder_of_check(goal, number);
      if (requirement == nullptr) continue;
      const std::string green = last_passed(*requirement).value_or("");
      requirement->verdict = Value::Map{
          {"commit", ending.landed}, {"passed", result != "failed"}, {"task", goal.steps[index].id}};
      // A failure that a verification is finding meanwhile outweighs a pass in company.
      if (result != "shared") requirement->outdated_steps = std::ssize(goal.steps);
      if (result != "failed") {
        note_company(goal, *requirement, result == "shared");
        continue;
      }
      requirement->verdict.set("last_passed", green);
      requirement->state = Standing::kBroken;
      requirement->note = "its check fails, and did so before the merge of " + goal.steps[index].id;
      requirement->awaits_repair = requirement->awaits_verdict = true;
    }
  }
}

bool has_unchecked_milestone(const Goal& goal) { return goal.samples && !unchecked_milestones(goal).empty(); }

std::string older_verdicts_text(const Goal& goal, const std::string& head) {
  const auto count = std::ranges::count_if(goal.requirements, [&](const Requirement& one) {
    return one.state == Standing::kHolds && !one.is_optional && one.verdict.string_or("commit", "") != head;
  });
  if (!goal.samples || count == 0) return "";
  return std::to_string(count) + (count == 1 ? " requirement was" : " requirements were") +
         " last checked before the latest merge";
}

void end_record(Goal& goal, Index index, const Ending& ending) {
  if (goal.samples || ending.landed.empty() || !goal.closing) return;
  for (Requirement& requirement : goal.requirements) {
    if (requirement.state != Standing::kHolds) continue;
    requirement.verdict.set("commit", ending.landed);
    requirement.verdict.set("repeated_by", goal.steps[index].id);
  }
}

bool verify_after_failed_record(Goal& goal, const Moment& moment) {
  if (goal.steps.empty()) return false;
  const Step& last = goal.steps.back();
  return last.role == Role::kRecord && last.outcome != Outcome::kDone &&
         begin_verification(goal, moment, Scope::kAll);
}

}  // namespace ez::orchestration::goals
