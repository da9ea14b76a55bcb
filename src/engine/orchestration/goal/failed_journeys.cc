#include "orchestration/goal/failed_journeys.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/field_rules.h"
#include "base/name_list.h"
#include "base/shortened.h"
#include "base/value_members.h"
#include "orchestration/goal/bookkeeping.h"
#include "orchestration/goal/exploration.h"
#include "orchestration/goal/jobs.h"
#include "orchestration/goal/plan_edit.h"
#include "orchestration/goal/test_files.h"

namespace ez::orchestration::goals {
namespace {

constexpr std::int64_t kMaxFixesOfJourney = 2;

// Beside the test of that requirement, or of the first that has one. Empty: none has.
std::string free_test_file(const Goal& goal, std::string_view nearest) {
  std::string sibling;
  for (const Requirement& one : goal.requirements) {
    if (!one.test.empty() && (sibling.empty() || one.id == nearest)) sibling = one.test;
  }
  for (int number = 1; !sibling.empty(); ++number) {
    std::string path = test_file_beside(sibling, "Journeys" + std::to_string(number));
    if (std::ranges::count(goal.requirements, path, &Requirement::test) == 0) return path;
  }
  return "";
}

std::string free_finding_id(const Goal& goal) {
  for (std::size_t number = goal.explored.failures.size() + 1;; ++number) {
    std::string id = "found-" + std::to_string(number);
    if (goal.find_requirement(id) == kNone) return id;
  }
}

// Collects the requirements of one task.
class JourneyFix {
 public:
  JourneyFix(Goal& goal, const Moment& moment) : goal_(goal), editor_{Authority::kWish, "", moment.head} {}

  void add(FailedJourney& failure, const std::string& test) {
    const bool is_new = goal_.find_requirement(failure.requirement) == kNone;
    Value edit = Value::Map{{"edit", is_new ? "add_requirement" : "change_requirement"},
                            {"id", failure.requirement},
                            {"text", failure.expected},
                            {"how", "By the journey \"" + failure.name + "\". Asked for: " + failure.quote}};
    if (is_new && !test.empty()) edit.set("test", test);
    const bool is_planned = failure.fixes < kMaxFixesOfJourney && apply(edit);
    failure.state = is_planned ? "open" : "still_fails";
    if (!is_planned) return;
    if (Requirement& added = goal_.requirements.back(); is_new && has_jobs(goal_) && !test.empty())
      added.of_job = true;
    ++failure.fixes;
    title_ = ids_.empty() ? "Fix: " + failure.expected
                          : "Fix " + std::to_string(ids_.size() + 1) + " faults that exploration found";
    ids_.push_back(failure.requirement);
  }

  std::vector<std::string> finish() {
    if (ids_.empty()) return lines_;
    std::string id = "fix-" + ids_[0];
    for (int number = 2; goal_.find_step(id) != kNone; ++number)
      id = "fix-" + ids_[0] + "-" + std::to_string(number);
    apply(Value::Map{{"edit", "add_task"},
                     {"id", id},
                     {"title", utf8_prefix(title_, kMaxJourneyNameBytes)},
                     {"prompt", "Fix the faults behind " + name_list(ids_) + "."},
                     {"size", "small"},
                     {"requirements", Value::List(ids_.begin(), ids_.end())}});
    return lines_;
  }

 private:
  bool apply(const Value& edit) {
    const Result<std::string> line = apply_edit(goal_, edit, editor_);
    lines_.push_back(line.ok() ? *line : "! " + line.error().message());
    return line.ok();
  }

  Goal& goal_;
  const Editor editor_;
  std::string title_;
  std::vector<std::string> ids_, lines_;
};

}  // namespace

std::string finding_line(const Value& finding, std::string_view key) {
  std::string line(utf8_prefix(finding.string_or(key, ""), kMaxNoteBytes));
  std::ranges::replace_if(line, [](unsigned char c) { return c < ' '; }, ' ');
  return std::string(strip(line));
}

std::vector<std::string> take_failed_journeys(Goal& goal, const std::string& task, const Value::List& said,
                                              const Moment& moment) {
  const std::size_t count = std::min(said.size(), kMaxExplorerFindings);
  std::vector<std::string> files;  // chosen first, so that failures of the same kind share one
  for (std::size_t i = 0; i < count; ++i)
    files.push_back(free_test_file(goal, said[i].string_or("requirement", "")));
  JourneyFix fix(goal, moment);
  for (std::size_t i = 0; i < count; ++i) {
    FailedJourney failure;
    failure.requirement = free_finding_id(goal);
    failure.task = task;
    failure.name = finding_line(said[i], "journey");
    failure.quote = finding_line(said[i], "quote");
    failure.expected = finding_line(said[i], "expected");
    if (failure.expected.empty()) failure.expected = failure.quote;
    failure.place = finding_line(said[i], "place");
    failure.observed = shortened(said[i].string_or("observed", ""), kMaxSummaryBytes);
    failure.helpers = utf8_prefix(said[i].string_or("helpers", ""), kMaxJourneyBytes);
    failure.script = utf8_prefix(said[i].string_or("script", ""), kMaxJourneyBytes);
    goal.text_bytes += std::ssize(failure.helpers) + std::ssize(failure.script);
    fix.add(failure, files[i]);
    goal.explored.failures.push_back(std::move(failure));
  }
  return fix.finish();
}

bool begin_replay(Goal& goal, const Moment& moment) {
  std::vector<Index> due;
  JourneyFix fix(goal, moment);
  const std::size_t steps = goal.steps.size();
  for (FailedJourney& failure : goal.explored.failures) {
    if (state_of(goal, failure) != "open" || due.size() == kMaxExplorerFindings) continue;
    if (const Index index = goal.find_requirement(failure.requirement); index != kNone) {
      due.push_back(index);
    } else {
      fix.add(failure, free_test_file(goal, ""));  // the plan of an earlier run was full
    }
  }
  fix.finish();
  if (due.empty()) return goal.steps.size() > steps;
  Step& step = goal.steps[add_own_step(goal, Role::kExplore, "Replay the journeys that failed")];
  step.commit = moment.head;
  step.requirements = std::move(due);
  return true;
}

void end_replay(Goal& goal, Index index, const Ending& ending, const Moment& moment) {
  Change change{moment.now_ms, goal.steps[index].id, "the journeys that failed were replayed", "", {}};
  const std::vector<Index> replayed = goal.steps[index].requirements;
  JourneyFix fix(goal, moment);
  for (FailedJourney& failure : goal.explored.failures) {
    if (state_of(goal, failure) != "open" ||
        std::ranges::count(replayed, goal.find_requirement(failure.requirement)) == 0)
      continue;
    const Value& said = member_at(member_at(ending.output, "replays"), failure.requirement);
    const std::string_view result = said.string_or("result", "");
    const std::string place = finding_line(said, "place");
    std::string words = " holds";
    if (result == "holds" || result == "looked") {
      failure.state = "fixed";
    } else if (result.empty()) {
      words = " could not be replayed: " + excerpt(ending.message);
      failure.state = "still_fails";
    } else if (result == "fails" && (place == failure.place || place == "fault")) {
      words = " still fails";
      failure.observed = shortened(said.string_or("observed", ""), kMaxSummaryBytes);
      fix.add(failure, "");
    } else {
      // Its later steps have never run, and the pages may have changed.
      words = " stops at another step: " + excerpt(said.string_or("observed", ""));
      failure.state = "not_replayed";
    }
    change.lines.push_back("= the journey of " + failure.requirement + words);
  }
  for (std::string& line : fix.finish()) change.lines.push_back(std::move(line));
  add_change(goal, std::move(change));
}

bool dismiss_journey(Goal& goal, const Dispute& dispute, const Moment& moment) {
  const FailedJourney* failure = journey_of(goal, dispute.requirement);
  if (failure == nullptr) return false;
  const Value edit = Value::Map{{"edit", "drop_requirement"},
                                {"id", failure->requirement},
                                {"reason", "unfounded: " + excerpt(dispute.ruling)}};
  const Result<std::string> line = apply_edit(goal, edit, {Authority::kWish, "", moment.head});
  if (!line.ok()) return false;
  add_change(goal,
             {moment.now_ms, dispute.arbiter + " as arbiter", "the explorer was mistaken", "", {*line}});
  return true;
}

void pursue_journeys_again(Goal& goal) {
  for (FailedJourney& failure : goal.explored.failures) {
    if (failure.state != "still_fails") continue;
    failure.state = "open";
    failure.fixes = std::min(failure.fixes, kMaxFixesOfJourney - 1);
  }
}

const FailedJourney* journey_of(const Goal& goal, Index requirement) {
  const std::vector<FailedJourney>& all = goal.explored.failures;
  const auto found = std::ranges::find(all, goal.requirements[requirement].id, &FailedJourney::requirement);
  return found == all.end() || state_of(goal, *found) != "open" ? nullptr : &*found;
}

std::string_view state_of(const Goal& goal, const FailedJourney& failure) {
  const Index index = goal.find_requirement(failure.requirement);
  if (index == kNone || failure.state == "fixed") return failure.state;
  const Requirement& requirement = goal.requirements[index];
  if (!is_in_force(requirement) || requirement.text != failure.expected) return "overruled";
  return failure.state;
}

std::vector<std::string> unfixed_journeys(const Goal& goal) {
  std::vector<std::string> ids;
  for (const FailedJourney& failure : goal.explored.failures) {
    const std::string_view state = state_of(goal, failure);
    if (state == "open" || state == "still_fails") ids.push_back(failure.requirement);
  }
  return ids;
}

}  // namespace ez::orchestration::goals
