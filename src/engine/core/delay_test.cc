// Attempts that could not be made yet.
#include "core/delay.h"

#include "base/clock.h"
#include "core/test_world.h"
#include "core/why.h"

namespace ez::core {
namespace {

using enum TaskState;

class Delay : public ::testing::Test {
 protected:
  void begin(const std::string& more = "") {
    world.workflow(
        "name: w\ntasks:\n  - {id: a, run: x, on_failure: fail, retry: {max_attempts: 1, backoff: 1s}" +
        more + "}\n");
    run = world.start("w");
  }
  Reply::Result limit(const Lease& lease, std::int64_t in_ms, bool rests) {
    pb::ReportResult result;
    result.set_outcome(pb::ReportResult::FAILED);
    result.set_error_code("AGENT_LIMIT_REACHED");
    result.set_error_message("resets 8pm");
    result.set_not_before_ms(world.now_ms + in_ms);
    result.set_agent_rests(rests);
    return world.report(lease, std::move(result));
  }
  const Task& task() { return world.run(run).tasks[0]; }

  TestWorld world;
  RunId run;
};

TEST_F(Delay, TheTaskWaitsForThatTimeAndNoAttemptIsUsedUp) {
  begin();
  const AgentId agent = world.agent("one");
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(limit(world.assign(agent, run, {"a"}).at(0), 3'600'000, true), Reply::Result::kAccepted);
    EXPECT_EQ(task().state, kBackoff);
    EXPECT_EQ(task().due_ms, world.now_ms + 3'600'000);
    EXPECT_EQ(world.state.agents.at(agent).rests_until_ms, task().due_ms);
    const std::string why(why_view(world.state, world.run(run), 0).string_or("summary", ""));
    EXPECT_NE(why.find("resets 8pm"), std::string::npos) << why;
    EXPECT_NE(why.find(format_time(task().due_ms)), std::string::npos) << why;
    world.reread();
    world.pass(3'599'000);
    EXPECT_EQ(task().state, kBackoff);
    world.pass(1'000);
    EXPECT_EQ(task().state, kReady);
  }
  world.finish(agent, run, "a");
  EXPECT_EQ(world.state_of(run, "a"), kSucceeded);
}

TEST_F(Delay, AnotherAgentGetsItAtOnce) {
  begin();
  const AgentId first = world.agent("one");
  const AgentId second = world.agent("two");
  limit(world.assign(first, run, {"a"}).at(0), 3'600'000, true);
  EXPECT_EQ(task().state, kReady);
  limit(world.assign(second, run, {"a"}).at(0), 60'000, true);  // it is the first to come back
  EXPECT_EQ(task().state, kBackoff);
  EXPECT_EQ(task().due_ms, world.now_ms + 60'000);
}

TEST_F(Delay, ATaskMayWaitWithoutItsAgent) {
  begin();
  const AgentId agent = world.agent("one");
  world.agent("two");
  limit(world.assign(agent, run, {"a"}).at(0), 60'000, false);
  EXPECT_EQ(task().state, kBackoff);
  EXPECT_EQ(world.state.agents.at(agent).rests_until_ms, 0);
}

TEST_F(Delay, APersonMayHaveItTriedAtOnce) {
  begin();
  const AgentId agent = world.agent("one");
  limit(world.assign(agent, run, {"a"}).at(0), 3'600'000, true);
  EXPECT_FALSE(world.decide(run, "a", pb::ControlTask::RETRY).error);
  EXPECT_EQ(task().state, kReady);
}

TEST_F(Delay, ATimeBehindTheTasksOwnEndEndsIt) {
  begin(", timeout: {schedule_to_close: 30m}");
  const AgentId agent = world.agent("one");
  limit(world.assign(agent, run, {"a"}).at(0), 3'600'000, true);
  EXPECT_EQ(world.state_of(run, "a"), kFailed);
}

TEST_F(Delay, WaitsHaveABound) {
  begin();
  const AgentId agent = world.agent("one");
  for (std::uint32_t i = 0; i < kMaxDelays; ++i) {
    limit(world.assign(agent, run, {"a"}).at(0), INT64_C(1) << 50, false);
    ASSERT_EQ(task().state, kBackoff);
    ASSERT_LE(task().due_ms, world.now_ms + kMaxDelayMs);
    world.pass(kMaxDelayMs);
  }
  limit(world.assign(agent, run, {"a"}).at(0), 1'000, false);
  EXPECT_EQ(world.state_of(run, "a"), kFailed);
}

TEST_F(Delay, WhatAFailedAttemptFoundIsKeptForTheNextOne) {
  world.workflow("name: w\ntasks:\n  - {id: a, run: x, retry: {max_attempts: 3, backoff: 1s}}\n");
  run = world.start("w");
  const AgentId agent = world.agent("one");
  pb::ReportResult result;
  result.set_outcome(pb::ReportResult::FAILED);
  result.set_findings("two tests are red");
  world.report(world.assign(agent, run, {"a"}).at(0), result);
  world.pass(10'000);
  limit(world.assign(agent, run, {"a"}).at(0), 1'000, true);  // found nothing new
  EXPECT_EQ(task().get().findings, "two tests are red");
  world.reread();
  world.pass(10'000);
  world.finish(agent, run, "a", "1");
  EXPECT_EQ(task().get().findings, "");
}

}  // namespace
}  // namespace ez::core
