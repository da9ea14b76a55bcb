#include "goal_day.h"

#include "core/budget.h"
#include "core/invariants.h"

namespace ez::sim {
namespace {

constexpr int kMaxDaySteps = 50'000;
constexpr std::uint64_t kMaxFaultsOfDay = 16;

// Failed attempts, failed steps and plans.
std::int64_t count_blame(const core::Run& run) {
  std::int64_t count = run.goal->rounds;
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i)
    count += run.tasks[i].failures + (run.tasks[i].state == core::TaskState::kFailed ? 1 : 0);
  return count;
}

}  // namespace

GoalDay::GoalDay(std::uint64_t seed, bool has_faults, GoalWorld::Tally& tally)
    : world_(seed, GoalWorld::Kind::kDay, tally, kAttemptsOfGoalCommand),
      core_(world_.core_),
      tally_(tally),
      random_(~seed),
      faults_left_(has_faults ? 1 + random_.below(kMaxFaultsOfDay) : 0) {}

void GoalDay::blameless(const std::string& what, const std::function<void()>& happen) {
  const std::int64_t before = count_blame(world_.run());
  happen();
  world_.observe();
  if (count_blame(world_.run()) > before && world_.run().goal->stop != goals::Stop::kBudget)
    world_.expect(false, what + " has used an attempt or a plan");
}

void GoalDay::pass(std::int64_t ms) {
  blameless("waiting", [&] { core_.pass(ms); });
}

std::int64_t GoalDay::report_outage(const Job& job, const core::pb::Outage* outage) {
  core::pb::Command command;
  core::pb::ReportOutage& report = *command.mutable_report_outage();
  report.set_fence(job.lease.fence.value);
  report.set_waited_ms(job.waited_ms);
  if (outage != nullptr) {
    *report.mutable_outage() = *outage;
    report.set_can_leave(!job.lease.merge && outage->cause() != "disk");
  }
  std::int64_t pause_ms = 0;
  blameless("a wait in place", [&] { pause_ms = core_.send(command).pause_ms; });
  return pause_ms;
}

// As workplace/job/outage_wait.cc. False: the job can take its next step.
bool GoalDay::waits(std::size_t index) {
  Job& job = world_.jobs_[index];
  if (job.stage != Job::Stage::kWork || world_.is_stopped(job)) return false;
  const auto found = std::ranges::find_if(outages_, [&](const auto& one) {
    return one.second.end_ms > core_.now_ms() && (one.first == "disk") != world_.has_calls_left(job);
  });
  if (found == outages_.end()) {
    if (job.waited_ms != 0) (void)report_outage(job, nullptr);
    job.waited_ms = 0;
    return false;
  }
  core::pb::Outage outage;
  outage.set_cause(found->first);
  outage.set_reset_ms(found->second.names_end ? found->second.end_ms : 0);
  if (job.waited_ms == 0) ++tally_["waits: " + outage.cause()];
  // A program on a subscription ends at its limit.
  const bool ends = outage.cause() == "usage_limit" && !job.lease.merge;
  if (const std::int64_t pause_ms = ends ? 0 : report_outage(job, &outage); pause_ms > 0) {
    job.waited_ms += pause_ms;
    job.wake_ms = core_.now_ms() + pause_ms;
    return true;
  }
  ++tally_["attempts that are put off"];
  GoalWorld::fail_attempt(job.result, "MODEL_UNAVAILABLE", random_.chance(1, 2));
  *job.result.mutable_outage() = outage;
  job.result.set_agent_rests(ends);
  world_.interrupt(job);
  blameless("an outage", [&] { world_.work(index); });
  return true;
}

void GoalDay::skip_to_next_event() {
  const core::State& state = core_.state();
  std::int64_t next_ms = world_.run().deadline_ms;
  const auto consider = [&](std::int64_t ms) {
    if (ms > core_.now_ms()) next_ms = std::min(next_ms, ms);
  };
  for (const Job& job : world_.jobs_) consider(job.wake_ms);
  for (const auto& [id, agent] : state.agents) consider(agent.rests_until_ms);
  const bool has_reason =
      next_ms != world_.run().deadline_ms || !world_.jobs_.empty() ||
      std::ranges::any_of(outages_, [&](const auto& one) { return one.second.end_ms > core_.now_ms(); }) ||
      std::ranges::any_of(state.timers,
                          [&](const auto& one) { return one.task < world_.run().tasks.size(); });
  world_.expect(has_reason, "the goal waits for nothing but its deadline");
  pass(std::max<std::int64_t>(std::min(next_ms, state.timers.begin()->due_ms) - core_.now_ms(), 0));
}

void GoalDay::step() {
  std::vector<std::size_t> awake;
  for (std::size_t i = 0; i < world_.jobs_.size(); ++i) {
    if (world_.jobs_[i].wake_ms <= core_.now_ms() || world_.is_stopped(world_.jobs_[i])) awake.push_back(i);
  }
  if (awake.empty() || random_.chance(1, 8)) {
    const std::size_t before = world_.jobs_.size();
    for (const GoalWorld::Worker& worker : world_.workers_) world_.hand_out(worker);
    if (core_.state().live_runs == 0) return;
    return awake.empty() && world_.jobs_.size() == before ? skip_to_next_event() : pass(5'000);
  }
  const std::size_t index = awake[random_.below(awake.size())];
  const bool waited = waits(index);
  if (!waited) world_.work(index);
  // Most faults come with progress, so that they meet every phase of the goal.
  if (faults_left_ > 0 && core_.state().live_runs != 0 &&
      random_.chance(1, waited ? 200 : 2 * world_.wanted_)) {
    --faults_left_;
    begin_fault();
  }
}

void GoalDay::check_ledger() {
  const core::Run& run = world_.run();
  const std::int64_t unconfirmed = core::unconfirmed_cost(run);
  world_.expect(world_.metered_microusd_ <= run.cost_microusd,
                "the provider has billed more than the run's cost");
  world_.expect(run.cost_microusd - unconfirmed <= world_.metered_microusd_, "known cost was never billed");
  world_.expect(unconfirmed <= std::exchange(lost_microusd_, 0),
                "faults have cost more than the calls in flight");
}

// Its person gives time, but money only to a goal whose budget is too small without any fault.
bool GoalDay::go_on() {
  const goals::Stop stop = world_.run().goal->stop;
  const bool cancelled = std::exchange(cancelled_, false);
  if (world_.run().state == core::RunState::kSucceeded ||
      (!cancelled && world_.run().error.code != "TASK_TIMEOUT" &&
       !(stop == goals::Stop::kBudget && world_.lacks_money_)))
    return false;
  ++tally_["continued after: " + std::string(to_text(stop))];
  if (faults_left_ > 0 && random_.chance(1, 4)) commit_as_person();
  world_.continue_run();
  return true;
}

std::string GoalDay::play() {
  int steps = 0;
  for (; steps < kMaxDaySteps && world_.broken_.empty(); ++steps) {
    if (steps % 32 == 0) {
      for (const std::string& finding : core::find_broken_invariants(core_.state()))
        world_.expect(false, finding);
    }
    if (core_.state().live_runs != 0) {
      step();
      continue;
    }
    world_.check_end();
    check_ledger();
    if (!world_.broken_.empty() || go_on()) continue;
    world_.expect(world_.is_met(), "the goal is not met");
    if (random_.chance(1, 16))
      world_.expect(core_.equals_its_replay(), "the state differs after a replay of the whole log");
    if (world_.broken_.empty()) return "";
  }
  return world_.failure_text(steps);
}

}  // namespace ez::sim
