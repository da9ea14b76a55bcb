// How many rounds of checks the real core needs for a full merge queue (orchestration/candidate_size.h).
// Every check takes one round and one slot, and a bad change makes every tree red that has it.
#include <gtest/gtest.h>

#include <cstdio>
#include <cstdlib>

#include "bare_core.h"
#include "base/random.h"
#include "core/merge_line.h"
#include "core/view.h"

namespace ez::sim {
namespace {

constexpr std::uint32_t kQueuedChanges = 100;

class Rounds {
 public:
  Rounds(std::vector<bool> bad, std::uint32_t slots) : bad_(std::move(bad)) {
    std::string text =
        "name: w\nrepository: /srv/repo\ndefaults: {on_failure: continue, retry: {max_attempts: "
        "1}}\ntasks:\n";
    for (std::size_t i = 0; i < bad_.size(); ++i)
      text += "  - {id: t" + std::to_string(i) + ", workspace: write, run: work, verify: check}\n";
    server.add_workflow(text);
    server.start_run("w");
    core::pb::ReportResult done;
    done.set_outcome(core::pb::ReportResult::SUCCEEDED);
    done.set_commit("commit");
    for (const core::Lease& lease :
         server.assign(server.add_agent("worker", "exec", kQueuedChanges, true), server.ready_tasks()))
      server.report(lease, done);
    worker_ = server.add_agent("worker", "exec", slots, true);
  }

  int count() {
    for (int rounds = 0; rounds < 1'000; ++rounds) {
      std::vector<core::Lease> checking;
      for (auto leases = next_leases(); !leases.empty(); leases = next_leases()) {
        if (needs_check(leases[0])) {
          checking.push_back(leases[0]);
        } else {
          finish(leases[0]);
        }
      }
      if (server.state().live_runs == 0) return rounds;
      for (const core::Lease& lease : checking) finish(lease);
    }
    return -1;
  }

  // The front of the queue before a trial.
  std::vector<core::Lease> next_leases() {
    std::vector<core::pb::Assign::Item> ready = server.ready_tasks();
    ready.resize(std::min<std::size_t>(ready.size(), 1));
    return server.assign(worker_, ready);
  }

  BareCore server;

 private:
  // The final check is no part of the queue, and a trial's verdict stands.
  [[nodiscard]] bool needs_check(const core::Lease& lease) const {
    const core::Task& task = server.run(lease.run).tasks[lease.task];
    const auto verdict = core::place_of(task).verdict();
    return !task.rechecks && verdict != core::pb::QueuePlace::PASSED &&
           verdict != core::pb::QueuePlace::FAILED;
  }

  void finish(const core::Lease& lease) {
    const core::Candidate candidate = core::candidate_of(server.state(), lease);
    const auto is_bad = [&](core::QueuedChange change) { return bad_[change.task]; };
    const bool red = bad_[lease.task] || std::ranges::any_of(candidate.ahead, is_bad) ||
                     std::ranges::any_of(candidate.own, is_bad);
    core::pb::ReportResult result;
    result.set_outcome(red ? core::pb::ReportResult::FAILED : core::pb::ReportResult::SUCCEEDED);
    result.set_error_code(red ? "VERIFY_FAILED" : "");
    result.set_head("head");
    for (const core::QueuedChange change : candidate.own) {
      core::pb::ReportResult::Change& said = *result.add_changes();
      said.set_run(change.run.value);
      said.set_task("t" + std::to_string(change.task));
      said.set_head("head");
    }
    server.report(lease, result);
  }

  std::vector<bool> bad_;
  AgentId worker_;
};

// The yardstick: all slots are spread evenly over the window, or over the shortest prefix that was red. It
// blames a change that is the only suspect, where the queue checks that one by itself.
int ideal_rounds(std::vector<bool> queue, std::size_t slots) {
  int rounds = 0;
  for (std::size_t red = 0, bad = 0, decided = 0; !queue.empty(); ++rounds) {
    const std::size_t window = (decided + 2) * 50 / (bad * 50 + 1);
    const std::size_t length = red != 0 ? red : std::min(queue.size(), std::max(slots, window));
    const std::size_t parts = red != 0 ? slots + 1 : slots;
    const auto good = static_cast<std::size_t>(std::ranges::find(queue, true) - queue.begin());
    std::size_t green = 0;
    for (std::size_t part = parts; part > 0; --part) {
      const std::size_t prefix = (length * part + parts - 1) / parts;
      if (prefix > good) red = prefix;
      if (prefix <= good) green = std::max(green, prefix);
    }
    red -= std::min(red, green);
    if (red == 1) {
      ++green;
      ++bad;
      red = 0;
    }
    decided += green;
    queue.erase(queue.begin(), queue.begin() + static_cast<std::ptrdiff_t>(green));
  }
  return rounds;
}

TEST(QueueRounds, AreCloseToThoseOfEvenlySpreadPrefixes) {
  const char* wanted = std::getenv("EZ_SIM_QUEUES");
  for (const int percent : {0, 3, 15}) {
    for (const std::uint32_t slots : {1U, 4U, 100U}) {
      SeededRandom random(1);
      const int queues = percent == 0 ? 1 : wanted == nullptr ? 10 : std::atoi(wanted);
      double real = 0, ideal = 0;
      for (int i = 0; i < queues; ++i) {
        std::vector<bool> bad;
        while (bad.size() < kQueuedChanges)
          bad.push_back(random.chance(static_cast<std::uint64_t>(percent), 100));
        ideal += ideal_rounds(bad, slots);
        real += Rounds(bad, slots).count();
      }
      std::printf("%2d %% bad, %3u slots: %5.1f rounds, ideally %5.1f\n", percent, slots, real / queues,
                  ideal / queues);
      EXPECT_LE(real, percent == 0 ? ideal : ideal * 1.25) << percent << " % bad, " << slots << " slots";
      EXPECT_GT(real, 0);
    }
  }
}

TEST(QueueRounds, SlotsThatTheNamespaceMayNotUseGetNoShare) {
  Rounds rounds(std::vector<bool>(kQueuedChanges), 64);
  core::pb::Command command;
  command.mutable_set_namespace()->set_name("default");
  command.mutable_set_namespace()->set_set_max_running(true);
  command.mutable_set_namespace()->set_max_running(2);
  rounds.server.send(command);
  EXPECT_EQ(rounds.count(), 1);
}

TEST(QueueRounds, SlotsOfAWorkerThatRestsGetNoShare) {
  Rounds rounds(std::vector<bool>(kQueuedChanges), 2);
  BareCore& server = rounds.server;
  server.add_workflow("name: other\ntasks: [{id: a, run: work}]\n");
  const RunId other = server.start_run("other");
  const core::Lease lease =
      server.assign(server.add_agent("limited", "exec", 64, true), {server.ready_tasks().back()}).at(0);
  core::pb::ReportResult limited;
  limited.set_outcome(core::pb::ReportResult::FAILED);
  limited.set_error_code("AGENT_LIMIT_REACHED");
  limited.set_not_before_ms(server.state().now_ms + 3'600'000);
  limited.set_agent_rests(true);
  server.report(lease, limited);
  core::pb::Command cancel;
  cancel.mutable_control_run()->set_run(other.value);
  cancel.mutable_control_run()->set_action(core::pb::ControlRun::CANCEL);
  server.send(cancel);
  EXPECT_EQ(rounds.count(), 1);
}

TEST(QueueRounds, ChangesThatALostBatchHasLandedAreLeasedAsCandidates) {
  Rounds rounds(std::vector<bool>(3), 1);
  BareCore& server = rounds.server;
  core::pb::Command command;
  command.mutable_land_merge()->set_fence(rounds.next_leases().at(0).fence.value);
  command.mutable_land_merge()->set_head("head");
  ASSERT_FALSE(server.send(command).error);
  const AgentId restarted = server.add_agent("worker", "exec", 3, true);
  // A plain merge would give the head of the branch as the change's merge commit.
  const core::Lease lease = server.assign(restarted, server.ready_tasks()).at(0);
  EXPECT_EQ(core::candidate_of(server.state(), lease).own.size(), 1U);
}

TEST(QueueRounds, ALandingWhoseLeaseWasLostIsNotShownAsAMerge) {
  Rounds rounds(std::vector<bool>(1), 1);
  BareCore& server = rounds.server;
  const core::Lease lease = rounds.next_leases().at(0);
  core::pb::Command command;
  command.mutable_land_merge()->set_fence(lease.fence.value);
  command.mutable_land_merge()->set_head("head");
  ASSERT_FALSE(server.send(command).error);
  server.add_agent("worker", "exec", 3, true);  // it has restarted
  const core::Run& run = *server.state().find_run(lease.run);
  ASSERT_EQ(run.tasks[lease.task].get().head, "head");
  EXPECT_EQ(core::task_view(run, lease.task).string_or("merged_head", "none"), "none");
}

}  // namespace
}  // namespace ez::sim
