// What holds of a goal after every command, and at its end.
#include "core/goal_run.h"
#include "core/run_codec.h"
#include "goal_world.h"

namespace ez::sim {

void GoalWorld::expect(bool holds, const std::string& text) {
  if (!holds && broken_.empty()) broken_ = text;
}

void GoalWorld::observe(bool by_person) {
  const core::Run& now = run();
  const goals::Goal& goal = *now.goal;
  if (now.budget_microusd != 0 && std::max(now.cost_microusd, metered_microusd_) > now.budget_microusd)
    expect(false, "the goal is over its budget");
  if (seen_ == now.goal && seen_tip_ == product_.tip) return;
  seen_tip_ = product_.tip;
  for (const goals::Requirement& requirement : goal.requirements) {
    if (requirement.state != goals::Standing::kHolds) continue;
    // Every merge runs the project's tests, but only a share of the other checks.
    const std::string commit(requirement.is_optional ? product_.tip
                                                     : requirement.verdict.string_or("commit", ""));
    if (commit.empty() || !product_.passes(requirement.text + requirement.check, commit))
      expect(false, requirement.id + " is shown to hold, and is red on " + commit);
  }
  for (const goals::Step& step : goal.steps) {
    if (step.outcome == goals::Outcome::kDone) {
      finished_.insert(step.id);
    } else if (finished_.contains(step.id)) {
      expect(false, step.id + " was done, and no longer is");
    }
  }
  if (seen_ && !by_person) check_requirements(*seen_, goal);
  seen_ = now.goal;
}

// Without a person's edit, only the plan of a wish weakens a requirement.
void GoalWorld::check_requirements(const goals::Goal& before, const goals::Goal& after) {
  const auto accepted = [](const goals::Goal& goal) {
    return std::ranges::count(goal.wishes, goals::WishState::kAccepted, &goals::Wish::state);
  };
  if (accepted(before) != accepted(after)) return;
  for (std::size_t i = 0; i < before.requirements.size(); ++i) {
    const goals::Requirement& was = before.requirements[i];
    const goals::Requirement& is = after.requirements[i];
    const bool settled = is.state == goals::Standing::kWaived || is.state == goals::Standing::kDropped;
    if (is.text != was.text || (settled && is.state != was.state) ||
        (was.has_held && was.accepted && is.check != was.check))
      expect(false, is.id + " was weakened without a person");
  }
}

void GoalWorld::check_lease(const Job& job) {
  if (job.lease.merge) return;
  if (const auto session = handed_in_.extract(job.lease.task_key)) {
    ++tally_["sessions that go on"];
    expect(job.item->conversation.string_or("session", "") == session.mapped(),
           job.lease.task_key + " has lost its session");
  }
  const bool plans = job.step().role == goals::Role::kPlan;
  expect(!finished_.contains(job.lease.task_key),
         job.lease.task_key + (plans ? " is paid again for a plan that was taken" : " is done again"));
  for (const goals::Index check : job.step().checks)
    expect(finished_.contains(job.goal->steps[check].id),
           job.lease.task_key + " begins before its check is written");
}

std::string GoalWorld::failure_text(int steps) const {
  std::string text = "step " + std::to_string(steps) + ": " +
                     (broken_.empty() ? "the goal does not end" : broken_) + "\n" + to_text(run_) +
                     ", stop: " + std::string(to_text(run().goal->stop)) + ", " + run().error.message;
  for (std::uint32_t i = 0; i < run().tasks.size(); ++i) {
    const core::Task& task = run().tasks[i];
    text += "\n  " + run().key_of(task) + " " + std::string(to_text(task.state)) + " " + task.get().commit +
            " " + task.get().error.code;
  }
  return text + "\n";
}

bool GoalWorld::is_met() const {
  return run().state == core::RunState::kSucceeded &&
         ((feature_bit(wanted_) - 1) & ~product_.works(product_.tip)) == 0;
}

void GoalWorld::check_end() {
  const goals::Goal& goal = *run().goal;
  const bool succeeded = run().state == core::RunState::kSucceeded;
  ++tally_[succeeded ? "succeeded" : "ended: " + std::string(to_text(goal.stop))];
  expect(core::moment_of(run(), 0).head == product_.tip, "the branch is not where the run says");
  expect(goal.finished && goal.rounds <= goals::kMaxRounds, "the run is over, and its goal is not");
  expect(run().budget_microusd == 0 ||
             run().definition().when_exceeded == orchestration::WhenExceeded::kFail ||
             goal.stop != goals::Stop::kBudget,
         "the goal has ended instead of waiting for money");
  for (const goals::Requirement& requirement : goal.requirements)
    listed_ |= requirement.id.starts_with('R') ? feature_bit(std::stoi(requirement.id.substr(1))) : 0;
  core::pb::Run record;
  core::encode_run(run(), record);
  expect(core::decode_run(record, core_.state()).ok(), "the record of the run cannot be read");
  for (const goals::Requirement& requirement : goal.requirements) {
    if (run().error.code == "GOAL_NOT_MET" && requirement.state == goals::Standing::kHolds)
      expect(product_.passes(requirement.text + requirement.check, product_.tip),
             "ended while " + requirement.id + " is shown to hold, and is red");
  }
  if (!succeeded) return;
  for (const std::string& commit : commits_to_keep_)
    expect(product_.contains(product_.tip, commit), "succeeded without " + commit + " of a person");
  for (const goals::Requirement& requirement : goal.requirements) {
    if (requirement.state == goals::Standing::kWaived || requirement.state == goals::Standing::kDropped)
      continue;
    if (!requirement.is_optional) {
      expect(product_.passes(requirement.text, product_.tip),
             "succeeded while " + requirement.id + " is red");
      expect(requirement.verdict.string_or("commit", "") == product_.tip,
             "succeeded without the check of " + requirement.id + " on the final tree");
    } else if (requirement.probe.bool_or("held_before", false)) {
      expect(product_.passes(requirement.check, product_.tip), "succeeded with tests that it has broken");
    }
  }
  expect(((feature_bit(wanted_) - 1) & ~listed_) == 0, "succeeded with a milestone that was never planned");
}

}  // namespace ez::sim
