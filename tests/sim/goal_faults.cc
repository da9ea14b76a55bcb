// What happens to a goal from outside during its day.
#include "goal_day.h"

namespace ez::sim {
namespace {

constexpr std::int64_t kDayMinuteMs = 60'000;
constexpr std::int64_t kDayHourMs = 60 * kDayMinuteMs;

}  // namespace

// Most are much shorter than `most_ms`.
void GoalDay::begin_outage(const std::string& cause, std::int64_t most_ms) {
  const auto length_ms = static_cast<std::int64_t>(random_.below(most_ms));
  const bool names_end = cause == "usage_limit" || (cause == "provider" && random_.chance(1, 2));
  outages_[cause] = {core_.now_ms() + (length_ms >> (names_end ? 0 : random_.below(10))), names_end};
}

// The provider bills them, and no answer arrives.
void GoalDay::lose_calls() {
  for (const Job& job : world_.jobs_) {
    if (job.waited_ms != 0 || !world_.has_calls_left(job) || random_.chance(1, 4)) continue;
    const std::int64_t cost = world_.price_of_call(job);
    if (core_.draw(job.lease, 2 * cost, 2 * cost) == 0) continue;
    ++tally_["lost calls"];
    world_.metered_microusd_ += cost;
    lost_microusd_ += 2 * cost;
  }
}

// The log takes nothing for hours.
void GoalDay::stand_still(bool disk_full) {
  const auto length_ms = static_cast<std::int64_t>(random_.below(10 * kDayHourMs));
  blameless("standing still", [&] { core_.sleep(length_ms, disk_full); });
}

// Of the server, or of its machine with the workers. Sessions are on the workers' disks.
void GoalDay::crash() {
  ++tally_["crashes"];
  lose_calls();
  world_.expect(core_.crash(), "the state differs after a snapshot and the log behind it");
  if (random_.chance(1, 2)) core_.begin_snapshot();
  if (random_.chance(1, 2)) stand_still(false);
  if (random_.chance(1, 3)) return;
  for (const Job& job : std::exchange(world_.jobs_, {})) {
    ++tally_["lost leases"];
    if (!job.lease.merge) world_.sessions_[job.lease.task_key] = job.calls;
  }
  blameless("a crash", [&] {
    for (GoalWorld::Worker& worker : world_.workers_) world_.enrol(worker);
  });
}

void GoalDay::commit_as_person() {
  const core::Run& run = world_.run();
  ModelProduct& product = world_.product_;
  const bool on_branch = !run.head.empty() && random_.chance(1, 2);
  ++tally_[on_branch ? "commits on the branch" : "commits on the base"];
  std::string& newest = product.people[on_branch ? run.branch : std::string(ModelProduct::kBase)];
  ModelProduct::Patch patch;
  patch.parent = newest;
  patch.conflicts = random_.chance(1, 3);
  if (random_.chance(1, 2))
    patch.breaks = feature_bit(static_cast<int>(random_.below(world_.wanted_))) & product.works(product.tip);
  if (patch.breaks != 0) ++tally_["commits that break a requirement"];
  newest = product.add(std::move(patch));
  // A commit during the last checks may come too late.
  const auto is_open_work = [](const goals::Step& step) {
    return step.outcome == goals::Outcome::kOpen && !step.agent.empty();
  };
  if (run.goal->finished || std::ranges::any_of(run.goal->steps, is_open_work))
    world_.commits_to_keep_.push_back(newest);
}

void GoalDay::begin_fault() {
  switch (random_.below(14)) {
    case 0:
      return begin_outage("provider", 2 * kDayHourMs);
    case 1:
      lose_calls();
      return begin_outage("network", 2 * kDayHourMs);
    case 2:
      return begin_outage("credit", 8 * kDayHourMs);
    case 3:
      return begin_outage("usage_limit", 30 * kDayHourMs);
    case 4:
      crash();
      // A key that has never worked is a mistake in the setup, which ends the goal at once.
      if (world_.metered_microusd_ > lost_microusd_) begin_outage("key", 2 * kDayHourMs);
      return;
    case 5:
      return begin_outage("disk", 20 * kDayMinuteMs);
    case 6:
      ++tally_["full disks of the server"];
      return stand_still(true);
    case 7:
      ++tally_["sleeps"];
      lose_calls();
      return stand_still(false);
    case 8:
    case 9:
      return crash();
    case 10:
      lose_calls();
      cancelled_ = true;
      return world_.control_run(core::pb::ControlRun::CANCEL);
    default:
      return commit_as_person();
  }
}

}  // namespace ez::sim
