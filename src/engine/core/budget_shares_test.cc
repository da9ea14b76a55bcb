// Paid tasks without a budget of their own work side by side, and together never pass the run's.
#include "core/budget_shares.h"

#include "core/budget_pool.h"
#include "core/goal_run.h"
#include "core/test_world.h"

namespace ez::core {
namespace {

class BudgetShares : public ::testing::Test {
 protected:
  static constexpr std::int64_t kCent = 10'000;

  // Of $8, each of two tasks reserves $3.
  void begin(const std::string& more_of_b = "") {
    start(
        "tasks:\n  - {id: a, agent: {type: claude}, prompt: x}\n  - {id: b, agent: {type: claude}, prompt: "
        "x" +
        more_of_b + "}\n");
  }
  void start(const std::string& rest) {
    world.workflow("name: w\nbudget: {cost_usd: 8}\n" + rest);
    agent = world.agent("one", 8, "claude");
    run = world.start("w");
  }
  Lease assign(const std::string& task) { return world.assign(agent, run, {task}).at(0); }
  std::int64_t draw(const Lease& lease, std::int64_t cents) {
    pb::Command command;
    command.mutable_draw_allowance()->set_fence(lease.fence.value);
    command.mutable_draw_allowance()->set_need_microusd(cents * kCent);
    return world.send(std::move(command)).microusd / kCent;
  }
  void report(const Lease& lease, std::int64_t cents, const std::string& code = "") {
    pb::ReportResult result;
    result.set_outcome(code.empty() ? pb::ReportResult::SUCCEEDED : pb::ReportResult::FAILED);
    result.set_error_code(code);
    result.set_final(!code.empty());
    result.set_cost_microusd(cents * kCent);
    world.report(lease, result);
    world.reread();
  }
  [[nodiscard]] const core::Run& now() const { return world.run(run); }

  TestWorld world;
  AgentId agent;
  RunId run;
};

TEST_F(BudgetShares, TasksThatFollowEachOtherTakeAll) {
  begin(", dependencies: [a]");
  EXPECT_EQ(assign("a").reserve_microusd, 800 * kCent);
}

TEST_F(BudgetShares, ACallBorrowsWhatNobodyHasReserved) {
  begin();
  const Lease a = assign("a");
  const Lease b = assign("b");
  EXPECT_EQ(a.reserve_microusd, 300 * kCent);
  EXPECT_EQ(draw(a, 501), 0);
  EXPECT_EQ(draw(a, 500), 500);
  EXPECT_EQ(draw(b, 301), 0);
  EXPECT_EQ(draw(b, 300), 300);
}

TEST_F(BudgetShares, ACallTakesWhatAMeteredSiblingHasNotDrawn) {
  begin();
  const Lease a = assign("a");
  const Lease b = assign("b");
  EXPECT_EQ(draw(b, 100), 100);
  const DrawLimits limits = *draw_limits(world.state, now(), a);
  EXPECT_EQ(limits.free_microusd, 700 * kCent);
  EXPECT_EQ(limits.ceiling_microusd, 800 * kCent - 1);
  EXPECT_EQ(draw(a, 701), 0);
  EXPECT_EQ(world.state.leases.at(b.fence).reserve_microusd, 300 * kCent);
  EXPECT_EQ(draw(a, 700), 700);
  EXPECT_EQ(draw(b, 1), 0);
  world.reread();
}

TEST_F(BudgetShares, ACallTakesTheShareOfATaskThatHasNotBegun) {
  begin();
  const Lease a = assign("a");
  pb::Command old;
  old.mutable_draw_allowance()->set_fence(a.fence.value);
  old.mutable_draw_allowance()->set_need_microusd(700 * kCent);
  Effects effects;
  apply(world.state, old, LogIndex{++world.index}, effects, kBudgetPoolSemantics - 1);
  EXPECT_EQ(effects.reply.microusd, 0) << "an older log replays as it was written";
  EXPECT_EQ(draw(a, 700), 700);
  EXPECT_EQ(world.state_of(run, "b"), TaskState::kThrottled);
  report(a, 0);
  EXPECT_EQ(world.state_of(run, "b"), TaskState::kReady);
}

TEST_F(BudgetShares, ATasksOwnBudgetIsNoPartOfThePool) {
  begin(", budget: {cost_usd: 2}");
  const Lease a = assign("a");
  const Lease b = assign("b");
  EXPECT_EQ(draw(b, 201), 0);
  EXPECT_EQ(draw(b, 1), 1);
  EXPECT_EQ(draw(a, 601), 0);
  EXPECT_EQ(draw(a, 600), 600);
}

TEST_F(BudgetShares, OneThatRunsShortWaitsForAllAndOnlyThenFails) {
  begin(", retry: {max_attempts: 1}");
  const Lease a = assign("a");
  report(assign("b"), 0, "BUDGET_EXCEEDED");
  EXPECT_EQ(world.state_of(run, "b"), TaskState::kThrottled);
  report(a, 100);
  const Lease again = assign("b");
  EXPECT_EQ(again.reserve_microusd, 700 * kCent);
  report(again, 0, "BUDGET_EXCEEDED");
  report(assign("b"), 0, "BUDGET_EXCEEDED");
  EXPECT_EQ(world.state_of(run, "b"), TaskState::kPaused);
}

TEST_F(BudgetShares, AReportedCostIsCoveredFromTheReservesOfOthers) {
  begin();
  const Lease b = assign("b");
  report(assign("a"), 700);
  report(b, 100);
  EXPECT_EQ(now().state, RunState::kSucceeded);
  EXPECT_EQ(now().cost_microusd, 800 * kCent);
}

TEST_F(BudgetShares, MoreThanTheRunHasIsAFailureAndIsNotCounted) {
  begin();
  report(assign("a"), 801);
  EXPECT_EQ(world.state_of(run, "a"), TaskState::kPaused);
  EXPECT_EQ(now().cost_microusd, 800 * kCent);
  EXPECT_TRUE(now().budget_paused);
}

TEST_F(BudgetShares, AGoalThatPausesWaitsForMoreMoney) {
  start(
      "repository: /srv/repo\nbase: main\ngoal: {}\ntasks: [{id: goal, agent: {type: claude}, prompt: x}]\n");
  report(assign("plan-1"), 0, "BUDGET_EXCEEDED");
  report(assign("plan-1"), 0, "BUDGET_EXCEEDED");
  EXPECT_TRUE(now().budget_paused);
  EXPECT_EQ(now().goal->stop, goals::Stop::kNot);
  pb::Command command;
  command.mutable_adjust_budget()->set_run(run.value);
  command.mutable_adjust_budget()->set_add_microusd(100 * kCent);
  world.send(std::move(command));
  EXPECT_EQ(world.state_of(run, "plan-1"), TaskState::kReady);
}

}  // namespace
}  // namespace ez::core
