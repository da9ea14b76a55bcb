#include "orchestration/goal/disputes.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/shortened.h"
#include "base/value_members.h"
#include "orchestration/goal/bookkeeping.h"
#include "orchestration/goal/corrections.h"
#include "orchestration/goal/dispute_words.h"
#include "orchestration/goal/failed_journeys.h"
#include "orchestration/goal/plan_edit.h"
#include "orchestration/goal/plan_steps.h"
#include "orchestration/goal/reasons.h"

namespace ez::orchestration::goals {
namespace {

constexpr std::size_t kMaxDisputes = 200;
constexpr std::ptrdiff_t kMaxDisputesOfCheck = 3;
constexpr std::ptrdiff_t kMaxDisputesOfTask = 6;
constexpr std::size_t kMaxKeptDiffBytes = 4 * 1024;

// Where the goal has only two agents, the writer has less to gain than the builder.
std::string arbiter_for(const Goal& goal, const Dispute& dispute) {
  std::vector<std::string> agents = goal.agents;
  agents.push_back(goal.planner);
  const std::string& objector = dispute.by == kNone ? goal.agents.front() : goal.steps[dispute.by].agent;
  return std::ranges::min(agents, {}, [&](const std::string& agent) {
    return std::pair(agent == objector, agent == goal.requirements[dispute.requirement].writer);
  });
}

Index add_dispute_step(Goal& goal, Index requirement, const std::string& title) {
  const Index index = add_own_step(goal, Role::kDispute, title + goal.requirements[requirement].id);
  goal.steps[index].requirements = {requirement};
  return index;
}

// Tests share fixtures, so their arbiters work one after the other.
Dispute& open_dispute(Goal& goal, Dispute&& dispute) {
  const Requirement& requirement = goal.requirements[dispute.requirement];
  dispute.check_step = requirement.check_step;
  dispute.reason = shortened(dispute.reason, kMaxObjectionBytes);
  dispute.step = add_dispute_step(goal, dispute.requirement, "Judge the disputed check of ");
  Step& step = goal.steps[dispute.step];
  step.agent = dispute.arbiter = arbiter_for(goal, dispute);
  for (const Dispute& other : goal.disputes) {
    const bool may_share = other.state == Ruling::kOpen && !requirement.test.empty() &&
                           !goal.requirements[other.requirement].test.empty();
    if (may_share || (is_pending(other) && other.requirement == dispute.requirement))
      step.dispute = other.step;
  }
  goal.due = true;
  return goal.disputes.emplace_back(std::move(dispute));
}

// Also a failed task, whose copy then waits.
void hold_for_ruling(Goal& goal, Index task, const Dispute& dispute) {
  while (!goal.steps[task].replaced_by.empty() && goal.steps[task].replaced_by.back() > task)
    task = goal.steps[task].replaced_by.back();
  Step& step = goal.steps[task];
  if (step.role == Role::kWork && step.outcome != Outcome::kDone && step.dispute == kNone)
    step.dispute = dispute.step;
}

bool has_whole_word(const std::string& text, const std::string& word) {
  for (std::size_t at = text.find(word); at != std::string::npos; at = text.find(word, at + 1)) {
    if ((at == 0 || !is_letter_or_digit(text[at - 1])) && !is_letter_or_digit(text[at + word.size()]))
      return true;
  }
  return false;
}

void note_ruling(Goal& goal, const Dispute& dispute, const Moment& moment) {
  const bool is_of_arbiter = dispute.person.empty() && dispute.state != Ruling::kSuperseded;
  add_change(goal, {moment.now_ms, is_of_arbiter ? dispute.arbiter + " as arbiter" : dispute.person,
                    ruling_headline(goal, dispute), "", ruling_lines(dispute)});
}

void settle_dispute(Goal& goal, Dispute& dispute, Ruling state, const Moment& moment) {
  dispute.state = state;
  dispute.decided_ms = moment.now_ms;
  dispute.correction = {};
  dispute.diff = shortened(dispute.diff, kMaxKeptDiffBytes);
  if (goal.steps[dispute.step].outcome == Outcome::kOpen)
    drop_step(goal, dispute.step, ruling_headline(goal, dispute));
  const Index ahead = std::exchange(goal.steps[dispute.step].dispute, kNone);
  for (Step& step : goal.steps) {
    if (step.dispute == dispute.step) step.dispute = step.role == Role::kDispute ? ahead : kNone;
  }
  note_ruling(goal, dispute, moment);
  if (dispute.by == kNone && state != Ruling::kCorrected && state != Ruling::kSuperseded)
    add_reason(goal, kFindingRemark, "", ruling_headline(goal, dispute) + "\n" + dispute.ruling);
}

void correct_check(Goal& goal, Dispute& dispute, const Moment& moment) {
  if (const Status fits = can_correct(goal, dispute); !fits.ok()) {
    dispute.ruling = shortened(fits.error().message(), kMaxNoteBytes);
    return settle_dispute(goal, dispute, Ruling::kUndecided, moment);
  }
  apply_correction(goal, dispute);
  settle_dispute(goal, dispute, Ruling::kCorrected, moment);
  for (Dispute& other : goal.disputes) {
    if (is_pending(other) && supersedes(goal, dispute, other))
      settle_dispute(goal, other, Ruling::kSuperseded, moment);
  }
}

void propose_correction(Goal& goal, Dispute& dispute, const std::string& why, const Moment& moment) {
  const Index arbiter = dispute.step;
  dispute.state = Ruling::kProposed;
  dispute.step = add_dispute_step(goal, dispute.requirement, "Approve the new check of ");
  goal.steps[dispute.step].prompt = proposal_message(goal, dispute, why);
  for (Step& step : goal.steps) {
    if (step.dispute != arbiter) continue;
    const bool is_other =
        step.role == Role::kDispute && step.requirements != goal.steps[arbiter].requirements;
    step.dispute = is_other ? kNone : dispute.step;
  }
  note_ruling(goal, dispute, moment);
  goal.changes.back().why += ": " + why;
}

// Empty: the arbiter's word is enough.
std::string why_person_decides(const Goal& goal, const Dispute& dispute, const Value& output) {
  const std::string_view decision = output.string_or("decision", "");
  if (decision == "weakens") return "it would weaken the requirement";
  if (decision != "corrected" || dispute.quote.empty()) return "the arbiter did not justify it by your words";
  const auto is_of_person = [&](Index index) { return goal.requirements[index].writer.empty(); };
  if (dispute.correction.bool_or("of_person", false) ||
      std::ranges::any_of(corrected_by(goal, dispute), is_of_person))
    return "a person may have written the check";
  return "";
}

void take_ruling(Goal& goal, Dispute& dispute, const Value& output, const Moment& moment) {
  dispute.quote = shortened(output.string_or("quote", ""), kMaxNoteBytes);
  dispute.ruling = shortened(output.string_or("reason", ""), kMaxSummaryBytes);
  if (output.string_or("decision", "") == "upheld")
    return settle_dispute(goal, dispute, Ruling::kUpheld, moment);
  if (output.string_or("decision", "") == "unfounded" && dismiss_journey(goal, dispute, moment))
    return settle_dispute(goal, dispute, Ruling::kSuperseded, moment);
  dispute.correction = member_at(output, "correction");
  dispute.diff = shortened(dispute.correction.string_or("diff", ""), kMaxCorrectionBytes);
  if (!can_correct(goal, dispute).ok()) return settle_dispute(goal, dispute, Ruling::kUndecided, moment);
  for (const Value& file : list_at(dispute.correction, "files")) {
    if (file.bool_or("changed", true)) dispute.paths.emplace_back(file.string_or("path", ""));
  }
  const std::string why = why_person_decides(goal, dispute, output);
  if (why.empty()) return correct_check(goal, dispute, moment);
  propose_correction(goal, dispute, why, moment);
}

bool has_same_check(const Goal& goal, const Dispute& dispute) {
  const Requirement& requirement = goal.requirements[dispute.requirement];
  return is_in_force(requirement) && requirement.accepted && requirement.check_step == dispute.check_step;
}

}  // namespace

Status can_dispute(const Goal& goal, Index index, Index by) {
  const Requirement& requirement = goal.requirements[index];
  const std::string check = "the check of " + requirement.id;
  if (!goal.products || !has_correctable_check(goal, requirement))
    return refused_edit(check + " is protected: only a person changes it");
  if (by != kNone && !requirement.has_held && std::ranges::count(goal.steps[by].requirements, index) == 0)
    return refused_edit(check + " is none that this task has to pass");
  std::ptrdiff_t earlier = 0;
  for (const Dispute& one : goal.disputes) {
    if (one.check_step != requirement.check_step || one.state == Ruling::kSuperseded) continue;
    if (one.state == Ruling::kRejected) return refused_edit("a person has decided that " + check + " stays");
    ++earlier;
  }
  if (earlier >= kMaxDisputesOfCheck || goal.disputes.size() >= kMaxDisputes ||
      (by != kNone && std::ranges::count(goal.disputes, by, &Dispute::by) >= kMaxDisputesOfTask))
    return refused_edit(check + " stays: the limit of disputes is reached");
  return {};
}

void dispute_by_task(Goal& goal, Dispute dispute, std::int64_t began_ms, const Moment& moment) {
  Dispute& opened = open_dispute(goal, std::move(dispute));
  goal.steps[opened.by].dispute = opened.step;
  add_change(goal, {moment.now_ms,
                    objector_name(goal, opened),
                    "disputes the check of " + goal.requirements[opened.requirement].id,
                    "",
                    {excerpt(opened.reason)}});
  const auto was_unseen = [&](const Dispute& one) {
    return one.state == Ruling::kCorrected && one.decided_ms > began_ms && supersedes(goal, one, opened);
  };
  if (std::ranges::any_of(goal.disputes, was_unseen))
    settle_dispute(goal, opened, Ruling::kSuperseded, moment);
}

Result<std::string> dispute_by_planner(Goal& goal, Index requirement, const std::string& reason) {
  const std::string& id = goal.requirements[requirement].id;
  if (is_disputed(goal, requirement)) return "= the check of " + id + " is disputed already";
  EZ_TRY(can_dispute(goal, requirement, kNone));
  Dispute dispute;
  dispute.requirement = requirement;
  dispute.reason = reason;
  const Dispute& opened = open_dispute(goal, std::move(dispute));
  for (const Reason& report : goal.round) {
    const Index task = goal.find_step(report.task);
    if (task != kNone && has_whole_word(report.text, id)) hold_for_ruling(goal, task, opened);
  }
  return "~ the check of " + id + " is disputed: " + excerpt(reason);
}

void end_dispute(Goal& goal, Index step, const Ending& ending, const Moment& moment) {
  const auto dispute = std::ranges::find(goal.disputes, step, &Dispute::step);
  if (dispute == goal.disputes.end() || !is_pending(*dispute) || !has_same_check(goal, *dispute)) return;
  const bool is_done = ending.outcome == Outcome::kDone;
  if (dispute->state == Ruling::kOpen && is_done) return take_ruling(goal, *dispute, ending.output, moment);
  if (dispute->state == Ruling::kOpen || (!is_done && ending.code != "REJECTED")) return;
  dispute->person = ending.by.empty() ? "a person" : ending.by;
  dispute->comment = shortened(ending.comment, kMaxNoteBytes);
  if (is_done) return correct_check(goal, *dispute, moment);
  settle_dispute(goal, *dispute, Ruling::kRejected, moment);
}

void advance_disputes(Goal& goal, const Moment& moment) {
  for (Dispute& dispute : goal.disputes) {
    if (is_pending(dispute) && !has_same_check(goal, dispute))
      settle_dispute(goal, dispute, Ruling::kSuperseded, moment);
    // After a stop, the next run goes on with it.
    if (is_pending(dispute) && goal.stop == Stop::kNot &&
        goal.steps[dispute.step].outcome != Outcome::kOpen) {
      dispute.ruling = goal.steps[dispute.step].note;
      settle_dispute(goal, dispute, Ruling::kUndecided, moment);
    }
  }
  for (const Dispute& dispute : goal.disputes) {
    if (!is_pending(dispute) || goal.stop != Stop::kNot) continue;
    for (const Index owner : open_owners(goal, dispute.requirement)) hold_for_ruling(goal, owner, dispute);
  }
}

bool is_pending(const Dispute& dispute) {
  return dispute.state == Ruling::kOpen || dispute.state == Ruling::kProposed;
}

bool is_disputed(const Goal& goal, Index requirement) {
  return std::ranges::any_of(
      goal.disputes, [&](const Dispute& one) { return one.requirement == requirement && is_pending(one); });
}

const Dispute* dispute_at(const Goal& goal, Index step) {
  const auto found = std::ranges::find(goal.disputes, step, &Dispute::step);
  return found == goal.disputes.end() ? nullptr : &*found;
}

}  // namespace ez::orchestration::goals
