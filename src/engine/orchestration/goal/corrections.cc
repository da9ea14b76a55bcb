#include "orchestration/goal/corrections.h"

#include <algorithm>

#include "base/shortened.h"
#include "base/value_members.h"
#include "orchestration/goal/bookkeeping.h"
#include "orchestration/goal/plan_steps.h"
#include "orchestration/goal/reasons.h"
#include "orchestration/goal/test_files.h"

namespace ez::orchestration::goals {
namespace {

const Value& trial_of(const Dispute& dispute, const Requirement& requirement) {
  return member_at(member_at(dispute.correction, "verdicts"), requirement.id);
}

// Whether the requirement has a task now.
bool hand_to_tasks(Goal& goal, const Dispute& dispute, Index requirement) {
  const auto waiting = std::ranges::find_if(goal.steps, [&](const Step& step) {
    return step.role == Role::kWork && step.outcome == Outcome::kOpen && step.dispute == dispute.step;
  });
  if (waiting != goal.steps.end() && open_owners(goal, requirement).empty()) {
    waiting->requirements.insert(waiting->requirements.begin() + std::ssize(waiting->checks), requirement);
    waiting->checks.push_back(goal.requirements[requirement].check_step);
  }
  const std::vector<Index> owners = open_owners(goal, requirement);
  for (const Index owner : owners) {
    std::vector<Index>& needed = goal.steps[owner].dependencies;
    if (std::ranges::count(needed, dispute.step) == 0) needed.push_back(dispute.step);
  }
  return !owners.empty();
}

void reopen_corrected(Goal& goal, const Dispute& dispute, Index index) {
  const bool has_task = hand_to_tasks(goal, dispute, index);
  Requirement& one = goal.requirements[index];
  const Value& trial = trial_of(dispute, one);
  one.state = Standing::kOpen;
  one.note.clear();
  one.verdict = {};
  one.set_aside = one.awaits_repair = one.passed_alone = false;
  one.test_pending = !one.test.empty();
  one.test_count = trial.int_or("tests", 0);
  one.awaits_verdict = !has_task && !one.test_pending;
  one.older_steps = std::ssize(goal.steps);
  // Tests that pass and have no task land by themselves.
  const bool failed_earlier = has_task && trial.find("failed_on") != nullptr;
  const bool passes = trial.bool_or("passes", false) && !failed_earlier;
  one.probe =
      Value::Map{{"task", goal.steps[dispute.step].id},
                 {"written_by", dispute.arbiter},
                 {"commit", shortened(trial.string_or(failed_earlier ? "failed_on" : "commit", ""), 64)},
                 {"held_before", passes}};
  if (!has_task && one.test_pending && !passes)
    add_reason(goal, "broken", "", "the corrected tests of " + one.id + " fail, so it needs a task");
}

}  // namespace

bool has_correctable_check(const Goal& goal, const Requirement& requirement) {
  return is_in_force(requirement) && requirement.accepted && !requirement.is_optional &&
         requirement.check_step != kNone && goal.steps[requirement.check_step].run.empty();
}

std::vector<Index> corrected_by(const Goal& goal, const Dispute& dispute) {
  std::vector<Index> corrected;
  for (Index i = 0; i < goal.requirements.size(); ++i) {
    const auto has_its_tests = [&](const Value& file) {
      return file.string_or("path", "") == goal.requirements[i].test && goal.requirements[i].accepted;
    };
    if (i == dispute.requirement || std::ranges::any_of(list_at(dispute.correction, "files"), has_its_tests))
      corrected.push_back(i);
  }
  return corrected;
}

Status can_correct(const Goal& goal, const Dispute& dispute) {
  const Value::List& files = list_at(dispute.correction, "files");
  EZ_TRY(can_keep_test_files(goal, files));
  const std::string_view script = dispute.correction.string_or("script", "");
  const bool is_script = goal.requirements[dispute.requirement].test.empty();
  if (script.empty() == is_script || files.empty() != is_script || script.size() > kMaxCheckBytes)
    return Error(Code::CheckRefused, "the arbiter handed in no usable correction");
  for (const Index index : corrected_by(goal, dispute)) {
    const Requirement& one = goal.requirements[index];
    const Value& trial = trial_of(dispute, one);
    if (!trial.bool_or("seen_to_fail", false) || trial.int_or("check", -1) != one.check_step)
      return Error(Code::CheckRefused, "the correction was not seen to fail for " + one.id);
  }
  return {};
}

void apply_correction(Goal& goal, const Dispute& dispute) {
  Requirement& disputed = goal.requirements[dispute.requirement];
  if (disputed.test.empty())
    goal.steps[disputed.check_step].verify = disputed.check = dispute.correction.string_or("script", "");
  keep_test_files(goal, dispute.step, list_at(dispute.correction, "files"));
  for (const Index index : corrected_by(goal, dispute)) reopen_corrected(goal, dispute, index);
  goal.recorded.clear();
}

bool corrects_fixture(const Goal& goal, const Dispute& dispute) {
  return std::ranges::any_of(dispute.paths, [&](const std::string& path) {
    return std::ranges::count(goal.requirements, path, &Requirement::test) == 0;
  });
}

bool supersedes(const Goal& goal, const Dispute& corrected, const Dispute& other) {
  const std::string& test = goal.requirements[other.requirement].test;
  if (test.empty()) return corrected.requirement == other.requirement;
  return corrects_fixture(goal, corrected) || std::ranges::count(corrected.paths, test) != 0 ||
         std::ranges::find_first_of(corrected.paths, other.paths) != corrected.paths.end();
}

}  // namespace ez::orchestration::goals
