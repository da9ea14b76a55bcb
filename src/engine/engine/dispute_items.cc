#include "engine/dispute_items.h"

#include <algorithm>
#include <set>

#include "core/goal_evidence.h"
#include "engine/test_items.h"
#include "orchestration/goal/asked_words.h"
#include "orchestration/goal/disputes.h"
#include "orchestration/goal/failed_journeys.h"

namespace ez::engine {
namespace {

namespace goals = orchestration::goals;

// A check that has held was red on the tree before its work, unless an earlier run did that work.
Value correction_trial(const core::Run& run, const goals::Requirement& one) {
  Value trial = Value::Map{{"requirement", one.id},
                           {"check", std::int64_t{one.check_step}},
                           {"script", one.check},
                           {"path", one.test},
                           {"may_hold", one.guard || one.gradual || one.has_held}};
  const std::string commit(one.probe.string_or("commit", ""));
  if (!one.probe.bool_or("held_before", true) && !one.probe.bool_or("earlier_run", false))
    trial.set("failed_on", commit.empty() ? run.start_commit : commit);
  return trial;
}

// An arbiter may edit every merged test file. Where a newer version waits for a task, it has to get that one,
// or its correction would replace the new tests by the old.
void add_rewritten_tests(const goals::Goal& goal, goals::Step& reader) {
  std::set<std::string_view> merged;
  for (const goals::Requirement& one : goal.requirements) {
    if (one.accepted && !one.test_pending) merged.insert(one.test);
  }
  for (goals::Index i = 0; i < goal.requirements.size(); ++i) {
    const goals::Requirement& one = goal.requirements[i];
    if (one.test_pending && merged.contains(one.test) && std::ranges::count(reader.requirements, i) == 0)
      reader.requirements.push_back(i);
  }
}

}  // namespace

std::vector<std::string> disputable_checks(const core::Run& run, std::uint32_t task) {
  std::vector<std::string> ids;
  for (goals::Index i = 0; i < run.goal->requirements.size(); ++i) {
    if (goals::can_dispute(*run.goal, i, task).ok()) ids.emplace_back(run.goal->requirements[i].id);
  }
  return ids;
}

protocol::GoalWork arbiter_request(const core::Run& run, std::uint32_t task) {
  const goals::Goal& goal = *run.goal;
  const goals::Dispute* dispute = goals::dispute_at(goal, task);
  if (dispute == nullptr) return {};
  const goals::Requirement& disputed = goal.requirements[dispute->requirement];
  goals::Step reader = goal.steps[dispute->by == goals::kNone ? task : dispute->by];
  reader.role = goals::Role::kTests;  // which gets all fixtures
  reader.requirements.push_back(dispute->requirement);
  add_rewritten_tests(goal, reader);
  Value::List trials;
  for (const goals::Requirement& one : goal.requirements) {
    const auto shares_file = [&](goals::Index other) { return goal.requirements[other].test == one.test; };
    if (one.accepted && !one.test.empty() &&
        (!one.test_pending || std::ranges::any_of(reader.requirements, shares_file)))
      trials.push_back(correction_trial(run, one));
  }
  const std::string base = dispute->base.empty() ? core::goal_commit(run) : dispute->base;
  protocol::GoalWork request = *protocol::GoalOfItem::read(correction_trial(run, disputed));
  const std::string& red = request.failed_on;
  const bool is_tried_earlier = !red.empty() && request.may_hold;
  request.commit = is_tried_earlier ? red : base;
  if (is_tried_earlier) request.may_hold = false;
  request.base = base;
  request.head = core::goal_commit(run);
  request.looks_at = dispute->work.empty() ? base : dispute->work;
  request.changes = goals::asked_changes(goal) + "\n\n" + std::string(disputed.source.string_or("text", ""));
  request.of_explorer = goals::journey_of(goal, dispute->requirement) != nullptr;
  request.trials = std::move(trials);
  request.test_files = test_files_request(goal, reader);
  return request;
}

}  // namespace ez::engine
