#include "orchestration/goal/test_writers.h"

#include <algorithm>

#include "base/shortened.h"
#include "base/value_members.h"
#include "orchestration/goal/access.h"
#include "orchestration/goal/bookkeeping.h"
#include "orchestration/goal/plan_edit.h"
#include "orchestration/goal/plan_steps.h"
#include "orchestration/goal/reasons.h"
#include "orchestration/goal/starter.h"
#include "orchestration/goal/test_files.h"

namespace ez::orchestration::goals {
namespace {

constexpr std::size_t kMaxRequirementsOfWriter = 40;

bool is_open_writer(const Step& step) { return step.role == Role::kTests && step.outcome == Outcome::kOpen; }

Index add_writer(Goal& goal, std::string title, std::vector<Index> earlier) {
  const Index index = add_own_step(goal, Role::kTests, std::move(title));
  goal.steps[index].agent = other_agent(goal, goal.agents.front());
  goal.steps[index].dependencies = std::move(earlier);
  return index;
}

// It waits for those that have begun and, for their fixtures, for those of earlier milestones. Of those that
// begin together, one may change shared files. A starter has the fixtures. A small job needs no writer of its
// own.
Index writer_of_file(Goal& goal, const std::string& path, Index milestone, Index sibling, bool is_small) {
  std::vector<Index> awaited;
  Index of_sibling = kNone;
  bool is_beside = has_starter(goal);
  for (Index i = 0; i < goal.steps.size(); ++i) {
    const Step& step = goal.steps[i];
    if (!is_open_writer(step)) continue;
    if (i < goal.tests.begun_steps) {
      awaited.push_back(i);
      continue;
    }
    const auto is_in_it = [&](Index index) { return goal.requirements[index].test == path; };
    const auto leaves_it = [&](const RetiredTest& one) { return one.writer == i && one.path == path; };
    if (std::ranges::any_of(step.requirements, is_in_it) ||
        std::ranges::any_of(goal.tests.retired, leaves_it))
      return i;
    if (is_small || std::ranges::count(step.requirements, sibling) != 0) of_sibling = i;
    if (!has_starter(goal) && milestone != kNone && step.milestone < milestone) {
      awaited.push_back(i);
    } else {
      is_beside = true;
    }
  }
  if (of_sibling != kNone) return of_sibling;
  const Index index = add_writer(goal, "Write " + excerpt(path), std::move(awaited));
  goal.steps[index].beside = is_beside;
  return index;
}

// It waits for all others, so that it finds their fixtures.
Index writer_of_milestone(Goal& goal, Index milestone) {
  std::vector<Index> open;
  for (Index i = 0; i < goal.steps.size(); ++i) {
    const Step& step = goal.steps[i];
    if (!is_open_writer(step)) continue;
    if (i >= goal.tests.begun_steps && step.requirements.size() < kMaxRequirementsOfWriter &&
        (step.milestone == milestone || step.milestone == kNone || milestone == kNone))
      return i;
    open.push_back(i);
  }
  return add_writer(goal, "Write the tests", std::move(open));
}

bool is_left_to(const Goal& goal, const RetiredTest& one, Index writer) {
  if (!goal.wide || one.writer >= writer) return one.writer <= writer;
  return goal.steps[one.writer].outcome != Outcome::kOpen && !goal.steps[writer].beside;
}

bool may_have_tests(const Goal& goal, const Requirement& requirement) {
  if (requirement.test.empty() || requirement.check_step == kNone) return false;
  return !requirement.test_pending || requirement.check_step < goal.tests.begun_steps ||
         find_test_file(goal, requirement.test) != nullptr;
}

Value verdict_of_writer(const Value& said) {
  Value verdict = Value::Map{{"script", shortened(said.string_or("script", ""), kMaxCheckBytes)},
                             {"passes", said.bool_or("passes", false)},
                             {"seen_to_fail", said.bool_or("seen_to_fail", false)}};
  for (const char* key : {"refused", "cannot_be_checked"}) {
    if (said.find(key) != nullptr) verdict.set(key, shortened(said.string_or(key, ""), kMaxNoteBytes));
  }
  return verdict;
}

}  // namespace

Index ask_for_test(Goal& goal, Index requirement, std::string_view implementer, Index sibling) {
  Requirement& asking = goal.requirements[requirement];
  asking.test_pending = true;
  asking.test_count = 0;
  std::erase_if(goal.tests.retired,
                [&](const RetiredTest& one) { return one.id == asking.id && one.path == asking.test; });
  const Index index =
      goal.wide ? writer_of_file(goal, asking.test, asking.milestone, sibling, asking.test == kAccessFixture)
                : writer_of_milestone(goal, asking.milestone);
  Step& writer = goal.steps[index];
  if (writer.requirements.empty() && !implementer.empty()) writer.agent = other_agent(goal, implementer);
  if (writer.milestone == kNone && asking.milestone != kNone) {
    writer.milestone = asking.milestone;
    if (!goal.wide) writer.title += ": " + excerpt(goal.milestones[asking.milestone].title);
  }
  if (std::ranges::count(writer.requirements, requirement) == 0) writer.requirements.push_back(requirement);
  return index;
}

void retire_test(Goal& goal, Index requirement, const std::string& head) {
  Requirement& leaving = goal.requirements[requirement];
  const bool is_written = may_have_tests(goal, leaving);
  const std::string path = std::exchange(leaving.test, "");
  leaving.test_pending = false;
  leaving.test_count = 0;
  if (!is_written) return;
  const Index writer =
      goal.wide ? writer_of_file(goal, path, kNone, kNone, true) : writer_of_milestone(goal, kNone);
  goal.tests.retired.push_back({leaving.id, path, writer});
  const auto is_in_it = [&](Index index) { return goal.requirements[index].test == path; };
  for (Index i = 0, end = static_cast<Index>(goal.steps.size()); i < end; ++i) {
    const Step& task = goal.steps[i];
    if (task.role != Role::kWork || task.outcome != Outcome::kOpen ||
        std::ranges::count(task.dependencies, writer) != 0 ||
        std::ranges::none_of(task.requirements, is_in_it))
      continue;
    // It may have begun with the earlier file, which it cannot pass any more.
    const Index waiting = i < goal.tests.begun_steps ? add_work(goal, task, i, head) : i;
    goal.steps[waiting].dependencies.push_back(writer);
  }
}

bool relays_test(const Step& step) { return step.role == Role::kCheck && !step.dependencies.empty(); }

bool relays_verdicts(const Goal& goal) {
  return std::ranges::any_of(goal.steps, [&](const Step& step) {
    return step.outcome == Outcome::kOpen && relays_test(step) &&
           goal.steps[step.dependencies[0]].outcome != Outcome::kOpen;
  });
}

std::vector<Index> asked_of(const Goal& goal, Index writer) {
  std::vector<Index> asked = goal.steps[writer].requirements;
  std::erase_if(asked, [&](Index index) {
    const Index check = goal.requirements[index].check_step;
    return check == kNone || !goal.requirements[index].test_pending ||
           std::ranges::count(goal.steps[check].dependencies, writer) == 0;
  });
  return asked;
}

std::vector<RetiredTest> retired_by(const Goal& goal, Index writer) {
  std::vector<RetiredTest> retired = goal.tests.retired;
  std::erase_if(retired, [&](const RetiredTest& one) { return !is_left_to(goal, one, writer); });
  return retired;
}

void end_tests(Goal& goal, Index index, const Ending& ending) {
  Step& writer = goal.steps[index];
  if (ending.outcome == Outcome::kDropped || (goal.stop != Stop::kNot && ending.code == "BUDGET_EXCEEDED"))
    return;  // the next run goes on with it
  if (ending.outcome == Outcome::kFailed) {
    writer.outcome = Outcome::kDropped;  // so that nothing waits for it; its checks find no verdict
    for (const RetiredTest& one : retired_by(goal, index))
      add_reason(goal, kFindingRemark, writer.id,
                 "the outdated tests of " + one.id + " are still in " + one.path + ": " + writer.note);
    return;
  }
  writer.commit = shortened(ending.output.string_or("commit", ""), 64);
  keep_test_files(goal, index, list_at(ending.output, "files"));
  std::erase_if(goal.tests.retired, [&](const RetiredTest& one) {
    const auto has_path = [&](const Value& file) { return file.string_or("path", "") == one.path; };
    return is_left_to(goal, one, index) && (!goal.wide || one.writer == index ||
                                            std::ranges::any_of(list_at(ending.output, "files"), has_path));
  });
  for (const Index asked : asked_of(goal, index)) {
    Requirement& requirement = goal.requirements[asked];
    const TestFile* file = find_test_file(goal, requirement.test);
    const Value& said = member_at(member_at(ending.output, "verdicts"), requirement.id);
    Step& check = goal.steps[requirement.check_step];
    check.commit = writer.commit;
    check.relayed = verdict_of_writer(said);
    if (file == nullptr || file->writer != index) check.relayed.set("seen_to_fail", false);
    requirement.test_count = said.int_or("tests", 0);
  }
}

void advance_tests(Goal& goal) {
  if (!goal.products) return;
  for (Index i = 0; i < goal.steps.size(); ++i) {
    if (is_open_writer(goal.steps[i]) && asked_of(goal, i).empty() && retired_by(goal, i).empty())
      drop_step(goal, i, "its tests are no longer needed");
  }
  if (goal.stop == Stop::kNot && goal.steps.size() < kMaxPlanSteps && !relays_verdicts(goal))
    land_passing_tests(goal);
}

}  // namespace ez::orchestration::goals
