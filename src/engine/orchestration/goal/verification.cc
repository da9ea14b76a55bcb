#include "orchestration/goal/verification.h"

#include <algorithm>

#include "base/shortened.h"
#include "base/value_members.h"
#include "orchestration/goal/bookkeeping.h"
#include "orchestration/goal/edits.h"
#include "orchestration/goal/reasons.h"

namespace ez::orchestration::goals {
namespace {

constexpr std::size_t kMaxVerifiers = 8;
constexpr std::size_t kChecksPerVerifier = 10;

}  // namespace

bool begin_verification(Goal& goal, const Moment& moment, Scope scope) {
  std::vector<Index> due;
  for (Index i = 0; i < goal.requirements.size(); ++i) {
    const Requirement& requirement = goal.requirements[i];
    if (!requirement.accepted || !is_in_force(requirement)) continue;
    if (scope == Scope::kAwaiting && !requirement.awaits_verdict) continue;
    const std::string by(requirement.verdict.string_or("task", ""));
    const bool known = !by.empty() && requirement.verdict.string_or("commit", "") == moment.head &&
                       requirement.verdict.bool_or("clean", true);
    if (!known && (scope == Scope::kAll || requirement.state != Standing::kHolds)) due.push_back(i);
  }
  const std::size_t parts =
      std::min(kMaxVerifiers, (due.size() + kChecksPerVerifier - 1) / kChecksPerVerifier);
  for (std::size_t part = 0; part < parts; ++part) {
    Step& step = goal.steps[add_own_step(goal, Role::kVerify, "Check the requirements")];
    step.commit = moment.head;
    for (std::size_t i = part; i < due.size(); i += parts) step.requirements.push_back(due[i]);
  }
  return parts > 0;
}

void end_verification(Goal& goal, Index index, const Ending& ending, const Moment& moment) {
  const Step& step = goal.steps[index];
  if (ending.outcome == Outcome::kDropped || step.commit != moment.head) return;
  for (const Index checked : step.requirements) {
    Requirement& requirement = goal.requirements[checked];
    // A check that was accepted later is another one.
    if (!is_in_force(requirement) || !requirement.accepted || requirement.check_step > index) continue;
    const Value& said = member_at(member_at(ending.output, "verdicts"), requirement.id);
    const bool passed = said.bool_or("passed", false);
    if (passed && moment.merging && requirement.state != Standing::kHolds) continue;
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
    if (passed) {
      set_holds(goal, requirement);
      continue;
    }
    const std::string printed(said.string_or("printed", ""));
    const std::string why = said.is_null() ? "its check could not be run: " + step.note
                                           : "its check fails: " + shortened(printed, kMaxNoteBytes);
    if (requirement.has_held && requirement.state != Standing::kBroken) {
      requirement.state = Standing::kBroken;
      add_reason(goal, "broken", "", requirement.id + " no longer holds\n" + printed + step.note);
    }
    if (requirement.note.empty()) requirement.note = why;
  }
}

void end_record(Goal& goal, Index index, const Ending& ending) {
  if (ending.landed.empty() || !goal.closing) return;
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
