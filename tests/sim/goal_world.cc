#include "goal_world.h"

#include "base/json.h"
#include "core/goal_run.h"
#include "core/invariants.h"
#include "engine/resume.h"

namespace ez::sim {
namespace {

constexpr int kTroubledGoalSteps = 500;
constexpr int kMaxGoalSteps = 40'000;

}  // namespace

GoalWorld::GoalWorld(std::uint64_t seed, Kind kind, Tally& tally, int attempts)
    : random_(seed), tally_(tally), kind_(kind), trouble_(kind == Kind::kTroubled) {
  describe_product();
  workers_ = {{"exec", "exec", 4}, {"one", "one", 4}, {"two", "two", 4}};
  if (trouble_) {
    right_percent_ = 25 + 25 * random_.below(4);
    metered_ = random_.chance(1, 2);
    for (Worker& worker : workers_) worker.capacity = static_cast<std::uint32_t>(1 + random_.below(4));
    if (random_.chance(1, 6)) workers_.push_back({"old", random_.chance(1, 2) ? "exec" : "one", 1, true});
  }
  for (Worker& worker : workers_) enrol(worker);
  core_.add_workflow(workflow_text(attempts));
  core::pb::StartRun start;
  start.set_namespace_("default");
  start.set_workflow("product");
  start.set_inputs("{}");
  start.set_start_commit(product_.tip);
  start.set_goal_sources(to_json(Value(Value::Map{{"base", ModelProduct::kBase}})));
  start_run(std::move(start));
}

void GoalWorld::describe_product() {
  wanted_ = next_feature_ =
      static_cast<int>(trouble_ ? 1 + random_.below(8) : 3 + random_.below(kind_ == Kind::kDay ? 10 : 18));
  milestones_ = 1 + static_cast<int>(random_.below(std::min(3, wanted_)));
  sketches_ = random_.chance(1, 3);
  has_suite_ = random_.chance(1, 2);
  for (int i = 0; i <= kSuiteFeature; ++i)
    prices_.push_back(500'000 + 100'000 * static_cast<std::int64_t>(random_.below(16)));
  Features works = troubled(8) ? 0 : feature_bit(kSuiteFeature);
  for (int i = 0; i < wanted_; ++i) works |= troubled(6) ? feature_bit(i) : 0;
  product_.begin_with(works);
  if (kind_ != Kind::kDay) return;
  lacks_money_ = random_.chance(1, 5);
  for (const goals::Role role : {goals::Role::kCheck, goals::Role::kWork}) {
    for (int i = 0; i < wanted_; ++i) mistakes_[role] |= random_.chance(1, 3) ? feature_bit(i) : 0;
  }
}

std::string GoalWorld::workflow_text(int attempts) {
  std::int64_t ideal = milestones_ * kPlanMicrousd + wanted_ * kCheckMicrousd;
  for (int i = 0; i < wanted_; ++i) ideal += prices_[i];
  std::int64_t percent = trouble_ ? static_cast<std::int64_t>(10 + random_.below(800)) : 300;
  if (kind_ == Kind::kDay) percent = lacks_money_ ? 80 : 800;
  const std::int64_t cents = ideal * percent / 1'000'000;
  Value budget = Value::Map{{"cost_usd", static_cast<double>(cents) / 100},
                            {"when_exceeded", troubled(3) ? "pause" : "fail"}};
  if (troubled(6)) budget = Value::Map{};
  if (troubled(6)) budget.set("deadline", "30m");
  if (kind_ == Kind::kDay) budget.set("deadline", "24h");
  Value goal = Value::Map{{"agents", Value::List{"one", "two"}}, {"approve", troubled(3)}};
  if (has_suite_) goal.set("suite", feature_check(kSuiteFeature));
  if (troubled(4)) {
    goal.set("plan", given_plan());
    goal.set("complete", true);
  }
  Value task = Value::Map{{"id", "goal"}, {"agent", Value::Map{{"type", "one"}}}, {"prompt", "A product."}};
  if (troubled(3)) attempts = static_cast<int>(1 + random_.below(2));
  task.set("retry", Value::Map{{"max_attempts", attempts}});
  if (troubled(10)) task.set("budget", Value::Map{{"cost_usd", 2}});
  Value workflow = Value::Map{
      {"name", "product"}, {"repository", "/srv/repo"}, {"goal", goal}, {"tasks", Value::List{task}}};
  if (!budget.as_map().empty()) workflow.set("budget", budget);
  return to_json(workflow);
}

void GoalWorld::continue_run() {
  core::pb::StartRun start = engine::continue_command(run());
  // With only its requirements, the goal names its tasks anew.
  if (start.seeds().empty()) {
    expect(run().goal->stop == goals::Stop::kNot || goals::is_met(*run().goal) || kind_ != Kind::kDay,
           "a goal that was stopped goes on without its plan");
    finished_.clear();
    sessions_.clear();
    handed_in_.clear();
  }
  start_run(std::move(start));
}

void GoalWorld::start_run(core::pb::StartRun start) {
  core::pb::Command command;
  *command.mutable_start_run() = std::move(start);
  const core::Reply reply = core_.send(std::move(command));
  EZ_CHECK(!reply.error, reply.error->to_string().c_str());
  run_ = reply.run;
  seen_ = nullptr;
  metered_microusd_ = 0;
  observe();
}

// Under the same name again, it has lost all that it had. Its old process may still be at work.
void GoalWorld::enrol(Worker& worker) {
  worker.id =
      core_.add_agent(worker.name, worker.type, worker.capacity, !worker.old, metered_ && !worker.old);
}

core::Reply GoalWorld::send(core::pb::Command command) {
  const bool edits = !command.change_goal().edits().empty();
  core::Reply reply = core_.send(std::move(command));
  observe(edits);
  return reply;
}

void GoalWorld::control_run(core::pb::ControlRun::Action action) {
  core::pb::Command command;
  command.mutable_control_run()->set_run(run_.value);
  command.mutable_control_run()->set_action(action);
  send(std::move(command));
}

void GoalWorld::control_task(const std::string& key, core::pb::ControlTask::Action action,
                             const std::string& comment) {
  core::pb::Command command;
  command.mutable_control_task()->set_run(run_.value);
  command.mutable_control_task()->set_task(key);
  command.mutable_control_task()->set_action(action);
  command.mutable_control_task()->set_principal("ada");
  command.mutable_control_task()->set_comment(comment);
  if (!send(std::move(command)).error) ++tally_["decisions of people"];
}

void GoalWorld::tell(const std::string& key, core::pb::Said::Kind kind) {
  core::pb::Command command;
  command.mutable_tell_task()->set_run(run_.value);
  command.mutable_tell_task()->set_task(key);
  command.mutable_tell_task()->set_kind(kind);
  command.mutable_tell_task()->set_text("Go on.");
  send(std::move(command));
}

void GoalWorld::change_goal() {
  core::pb::Command command;
  core::pb::ChangeGoal& change = *command.mutable_change_goal();
  change.set_run(run_.value);
  change.set_principal("ada");
  if (random_.chance(2, 3)) {
    Value::List edits;
    for (std::uint64_t i = 0, count = 1 + random_.below(2); i < count; ++i)
      edits.push_back(random_edit(*run().goal));
    change.set_edits(to_json(edits));
  } else if (random_.chance(1, 3)) {
    change.set_text("drop<" + std::to_string(random_.below(next_feature_)) + ">");
  } else if (next_feature_ < kFirstGroundwork) {
    change.set_text("add<" + std::to_string(next_feature_++) + ">");
  }
  change.set_agreed(random_.chance(1, 2));
  const bool edits = !change.edits().empty();
  if (!edits && change.text().empty()) return;
  if (!send(std::move(command)).error) ++tally_[edits ? "edits by people" : "wishes"];
}

// Any action on any task, and more often on one that a worker has.
void GoalWorld::interfere() {
  using Control = core::pb::ControlTask;
  std::string key = run().goal->steps[random_.below(run().goal->steps.size())].id;
  if (!jobs_.empty() && random_.chance(1, 2)) key = jobs_[random_.below(jobs_.size())].lease.task_key;
  const std::uint64_t luck = random_.below(40);
  if (luck < 12) {
    control_task(key, static_cast<Control::Action>(Control::CANCEL + random_.below(4)), "");
  } else if (luck < 15) {
    tell(key, random_.chance(1, 2) ? core::pb::Said::TELL : core::pb::Said::ANSWER);
  } else if (luck < 19) {
    ++tally_["pauses"];
    control_run(core::pb::ControlRun::PAUSE);
  } else if (luck < 20) {
    control_run(random_.chance(1, 4) ? core::pb::ControlRun::CANCEL : core::pb::ControlRun::RETRY);
  } else if (luck < 21) {
    core::pb::Command command;
    command.mutable_restart_task()->set_run(run_.value);
    command.mutable_restart_task()->set_task(key);
    expect(send(std::move(command)).error.has_value(), key + " was restarted");
  } else {
    change_goal();
  }
}

void GoalWorld::disturb() {
  const std::uint64_t luck = random_.below(20);
  if (luck < 2) {
    core_.begin_snapshot();
  } else if (luck < 4) {
    ++tally_["crashes"];
    expect(core_.crash(), "the state differs after a snapshot and the log behind it");
  } else if (luck < 7 && !jobs_.empty()) {
    ++tally_["lost leases"];
    core::pb::Command command;
    command.mutable_expire_leases()->add_fences(jobs_[random_.below(jobs_.size())].lease.fence.value);
    send(std::move(command));
  } else if (luck < 8) {
    enrol(workers_[random_.below(workers_.size())]);
  } else if (luck < 9) {
    core_.pass(static_cast<std::int64_t>(random_.below(1'800'000)));
  } else {
    interfere();
  }
  observe();
}

// People resume the run, give it money, and answer what waits for them.
void GoalWorld::help() {
  if (run().budget_paused) {
    ++tally_["raised budgets"];
    core::pb::Command command;
    command.mutable_adjust_budget()->set_run(run_.value);
    command.mutable_adjust_budget()->set_add_microusd(5'000'000);
    send(std::move(command));
  } else if (run().state == core::RunState::kPaused) {
    control_run(core::pb::ControlRun::RESUME);
  }
  for (std::uint32_t i = 0; i < run().tasks.size(); ++i) {
    const std::string key = run().key_of(run().tasks[i]);
    if (run().tasks[i].state == core::TaskState::kQuestion) tell(key, core::pb::Said::ANSWER);
    if (run().tasks[i].state != core::TaskState::kApproval) continue;
    ++tally_["approvals"];
    control_task(key, troubled(4) ? core::pb::ControlTask::REJECT : core::pb::ControlTask::APPROVE,
                 random_.chance(3, 4) ? "Try again." : "");
  }
}

void GoalWorld::step() {
  const std::uint64_t luck = random_.below(100);
  if (luck < 30) {
    hand_out(workers_[random_.below(workers_.size())]);
  } else if (luck < 90) {
    if (!jobs_.empty()) work(random_.below(jobs_.size()));
  } else if (luck < 95) {
    if (kind_ == Kind::kTroubled) help();
    core_.pass(10'000);
    observe();
  } else if (trouble_) {
    disturb();
  }
}

std::string GoalWorld::play() {
  bool goes_on = troubled(3);
  for (; step_ < kMaxGoalSteps && broken_.empty(); ++step_) {
    if (step_ == kTroubledGoalSteps) trouble_ = false;
    step();
    if (step_ % 8 == 0) {
      for (const std::string& finding : core::find_broken_invariants(core_.state())) expect(false, finding);
    }
    if (core_.state().live_runs != 0 || !broken_.empty()) continue;
    check_end();
    if (std::exchange(goes_on, false)) {
      ++tally_["goals that go on in a new run"];
      continue_run();
      continue;
    }
    if (troubled(1) || random_.chance(1, 8))
      expect(core_.equals_its_replay(), "the state differs after a replay of the whole log");
    if (broken_.empty()) return "";
  }
  return failure_text(step_);
}

}  // namespace ez::sim
