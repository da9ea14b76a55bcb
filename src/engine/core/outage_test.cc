#include "core/outage.h"

#include "core/outage_view.h"
#include "core/test_world.h"

namespace ez::core {
namespace {

class Outages : public ::testing::Test {
 protected:
  static constexpr std::int64_t kHourMs = 3'600'000;

  void begin(const std::string& top = "") {
    world.workflow("name: w\n" + top +
                   "tasks:\n  - {id: a, run: x, on_failure: fail, retry: {max_attempts: 1}, timeout: "
                   "{start_to_close: 1m}}\n");
    run = world.start("w");
    agent = world.agent("one");
    take();
  }
  void take() { lease = world.assign(agent, run, {"a"}).at(0); }
  // An empty cause: it is over.
  std::int64_t pause(const std::string& cause, std::int64_t waited_ms = 0, bool can_leave = false) {
    pb::Command command;
    pb::ReportOutage& report = *command.mutable_report_outage();
    report.set_fence(lease.fence.value);
    report.set_waited_ms(waited_ms);
    report.set_can_leave(can_leave);
    if (!cause.empty()) report.mutable_outage()->set_cause(cause);
    return world.send(std::move(command)).pause_ms;
  }
  // Attempts end for an outage until the run is over; gives how long that took.
  std::int64_t fail_to_the_end(const std::string& cause) {
    const std::int64_t start_ms = world.now_ms;
    pb::ReportResult result;
    result.set_outcome(pb::ReportResult::FAILED);
    result.set_error_code("MODEL_UNAVAILABLE");
    result.mutable_outage()->set_cause(cause);
    for (; world.now_ms < start_ms + 100 * kHourMs; take()) {
      world.report(lease, result);
      if (state() == TaskState::kBackoff) world.pass(world.run(run).tasks[0].due_ms - world.now_ms);
      if (state() != TaskState::kReady) break;
    }
    return world.now_ms - start_ms;
  }
  TaskState state() { return world.state_of(run, "a"); }

  TestWorld world;
  RunId run;
  AgentId agent;
  Lease lease;
};

TEST_F(Outages, AWaitInPlaceIsNoPartOfStartToClose) {
  begin();
  std::int64_t waited_ms = 0;
  while (waited_ms < kHourMs) {
    const std::int64_t pause_ms = pause("disk", waited_ms);
    ASSERT_GT(pause_ms, 0);
    EXPECT_EQ(pause("disk", waited_ms), pause_ms) << "a second agent of the lease adds no time";
    world.pass(pause_ms);
    waited_ms += pause_ms;
  }
  world.reread();
  EXPECT_EQ(task_outage_view(world.run(run), 0).string_or("cause", ""), "disk");
  pause("", waited_ms);
  EXPECT_TRUE(outages_view(world.run(run), true).empty());
  EXPECT_EQ(outages_view(world.run(run), false).at(0).int_or("waited_ms", 0), waited_ms);
  world.pass(59'000);
  EXPECT_EQ(state(), TaskState::kRunning);
  world.pass(1'000);
  EXPECT_EQ(state(), TaskState::kFailed);
}

TEST_F(Outages, OnlyWhoLosesNothingFreesItsWorker) {
  begin();
  EXPECT_GT(pause("provider", 60'000, true), 0);
  EXPECT_EQ(pause("provider", kHourMs, false), kMaxOutagePauseMs);
  EXPECT_EQ(pause("provider", kHourMs, true), 0);
}

TEST_F(Outages, WithoutADeadlineTheWaitEndsAfterADay) {
  begin();
  EXPECT_EQ(fail_to_the_end("provider") / kHourMs, 24);
  EXPECT_EQ(world.run(run).error.code, "MODEL_UNAVAILABLE");
}

TEST_F(Outages, TheDeadlineEndsTheWaitAndNamesIt) {
  begin("budget: {deadline: 30h}\n");
  EXPECT_EQ(fail_to_the_end("credit") / kHourMs, 30);
  EXPECT_NE(world.run(run).error.message.find("waiting for credit"), std::string::npos);
}

TEST_F(Outages, AKeyThatNeverWorkedIsNotWaitedFor) {
  begin();
  EXPECT_EQ(pause("key"), 0);
  EXPECT_EQ(fail_to_the_end("key"), 0);
  core::Run continued = world.run(run);
  continued.resumed_from = RunId{7};
  pb::Outage key;
  key.set_cause("key");
  EXPECT_FALSE(has_never_worked(continued, key, true));
}

TEST_F(Outages, TheHistoryIsBoundedAndKeepsWhatIsOpen) {
  begin();
  pause("network");
  for (int i = 0; i < 2 * kMaxOutages; ++i) {
    world.now_ms += kHourMs;
    pb::Command command;
    command.mutable_note_sleep()->set_slept_ms(kHourMs);
    world.send(std::move(command));
  }
  const Value::List history = outages_view(world.run(run), false);
  EXPECT_EQ(std::ssize(history), kMaxOutages);
  EXPECT_EQ(history.front().string_or("cause", ""), "network");
  EXPECT_EQ(history.back().string_or("cause", ""), "sleep");
}

}  // namespace
}  // namespace ez::core
