#include <gtest/gtest.h>

#include "base/random.h"
#include "fleet/advisor.h"
#include "fleet/keeper.h"
#include "fleet/simulator.h"

namespace ez::fleet {
namespace {

TEST(Scaling, EachRuleHasItsSay) {
  ScalePolicy policy{1, 50, 2, 100};
  const auto decided = [&](const Demand& demand) {
    const ScaleDecision decision = decide_scale(policy, demand);
    return std::string(decision.rule) + " " + std::to_string(decision.workers);
  };
  EXPECT_EQ(decided({}), "minimum 1");
  EXPECT_EQ(decided({.ready = 301}), "queue_depth 4");
  EXPECT_EQ(decided({.running = 9}), "running 5");
  EXPECT_EQ(decided({.ready = 9'000}), "maximum 50");
  EXPECT_EQ(decided({.ready = 9'000, .allowed_tasks = 11.5}), "rate_limit 6");
  EXPECT_EQ(decided({.ready = 4, .running = 4, .deadline_places = 4, .overdue = 4}), "deadline 4");
  policy.target_wait_ms = 60'000;
  EXPECT_EQ(decided({.ready = 40}), "wait 10");
  EXPECT_EQ(decided({.ready = 40, .task_ms = 1'000}), "queue_depth 1");
}

TEST(Scaling, GoesUpAtOnceAndNeverDownSoonAfter) {
  SeededRandom random(7);
  const ScalePolicy policy{0, 100, 1, 1, 0, 20'000};
  Scaler scaler(0, 0);
  std::int64_t workers = 0, rose_ms = 0, falls = 0;
  for (std::int64_t now_ms = 0; now_ms < 2'000'000; now_ms += 1'000) {
    const Demand demand{static_cast<std::int64_t>(random.below(100))};
    const std::int64_t next = scaler.decide(policy, demand, now_ms).workers;
    ASSERT_GE(next, demand.ready);
    ASSERT_TRUE(next >= workers || now_ms - rose_ms > policy.down_after_ms);
    if (next > workers) rose_ms = now_ms;
    falls += next < workers ? 1 : 0;
    workers = next;
  }
  EXPECT_GT(falls, 0);
}

TEST(Scaling, AWorkerIsSizedForThePeakOfMemoryAndTheMeanOfCpu) {
  std::deque<Resources> attempts(4, {100, 250});
  EXPECT_EQ(size_worker(attempts, 2), Resources());
  attempts.push_back({1'000, 1'500});
  EXPECT_EQ(size_worker(attempts, 2), (Resources{2'560, 1'250}));
}

TEST(Advisor, TwoPoolsDoNotBothGrowForTheSameTasks) {
  Advisor advisor;
  for (const char* id : {"a", "b"}) advisor.report({id, id, "exec", {}, {0, 4, 1, 1}, 0, {}, {}}, 0);
  Sight sight;
  sight.backlogs = {{"exec", {}, 6}, {"exec", {"gpu"}, 50}};
  EXPECT_EQ(advisor.look(sight, 1).changes.size(), 2U);
  EXPECT_EQ(advisor.pools().at("a").advice.workers, 4);
  EXPECT_EQ(advisor.pools().at("b").advice.workers, 2);
}

TEST(Keeper, TheIdleGoFirstAndTheOutdatedOnlyForOneThatIsReady) {
  Advice advice{true, 1, 0, "", {}, {{"a", WorkerState::kIdle}, {"b", WorkerState::kBusy}}};
  Keeper keeper;
  const Steps fewer = keeper.plan({{"s"}}, {{"a", "s"}, {"b", "s"}}, advice, 0);
  ASSERT_EQ(fewer.stop.size(), 1U);
  EXPECT_EQ(fewer.stop[0].name, "a");
  const std::vector<Member> rolling{{"b", "s", true, false, true}, {"c", "s"}};
  EXPECT_TRUE(keeper.plan({{"s"}}, rolling, advice, 1).stop.empty());
  advice.members["c"] = WorkerState::kIdle;
  EXPECT_EQ(keeper.plan({{"s"}}, rolling, advice, 2).stop.at(0).cause, Steps::Cause::kSurplus);
}

TEST(Suspicion, IsPatientWithWhoIsOftenLate) {
  Suspicion punctual, erratic;
  for (int i = 0; i < 100; ++i) {
    punctual.came(10);
    erratic.came(i % 2 * 6'000);
  }
  EXPECT_LT(punctual.phi(3'000), 8);
  EXPECT_GT(punctual.phi(7'000), 8);
  EXPECT_LT(erratic.phi(7'000), 2);
}

TEST(AgentHealth, NobodyIsGivenUpWithALeaseOrWhenAllAreSilent) {
  const auto after_a_minute = [](const std::vector<SeenAgent>& agents, std::int64_t step_ms) {
    AgentHealth health;
    for (const SeenAgent& agent : agents) health.called({agent.id});
    for (std::int64_t now_ms = 0; now_ms < 60'000; now_ms += step_ms) (void)health.judge(agents, now_ms);
    return health.judge(agents, 60'000)[0].state;
  };
  EXPECT_EQ(after_a_minute({{1, "a", "t", 0}}, 1'000), WorkerState::kDead);
  EXPECT_EQ(after_a_minute({{1, "a", "t", 1}}, 1'000), WorkerState::kSilent);
  EXPECT_EQ(after_a_minute({{1, "a", "t", 0}, {2, "b", "t", 0}, {3, "c", "t", 0}}, 1'000),
            WorkerState::kSilent);
  EXPECT_EQ(after_a_minute({{1, "a", "t", 0}}, 60'000), WorkerState::kIdle) << "the server stood still";
}

TEST(AgentHealth, TasksThatFailEverywhereCondemnNobody) {
  AgentHealth health;
  const std::vector<SeenAgent> agents{{1, "a", "t", 0}, {2, "b", "t", 0}};
  for (std::size_t task = 0; task < 4; ++task) health.ended({1 + task % 2, task, "IO_FAILED"}, 0);
  EXPECT_EQ(health.judge(agents, 0)[0].state, WorkerState::kIdle);
  health.ended({2, 9, "VERIFY_FAILED"}, 0);
  EXPECT_EQ(health.judge(agents, 1)[0].state, WorkerState::kBroken);
}

TEST(Trends, ASteadyFallPredictsAndOneLargeFileDoesNot) {
  Depletion steady, step;
  for (int minute = 0; minute <= 30; ++minute) {
    steady.add(150 - minute, minute * 60'000);
    step.add(minute < 15 ? 150 : 10, minute * 60'000);
  }
  EXPECT_EQ(steady.empty_in_ms(), 120 * 60'000);
  EXPECT_FALSE(step.empty_in_ms());
}

TEST(Trends, MoreFailuresAreToldFromChance) {
  SeededRandom random(1);
  FailureTrend trend;
  for (int i = 0; i < 2'000; ++i) {
    trend.add(random.chance(2, 10));
    ASSERT_FALSE(trend.rise());
  }
  for (int i = 0; i < 40; ++i) trend.add(random.chance(7, 10));
  EXPECT_TRUE(trend.rise());
}

TEST(Simulator, ItsFaultsCostTasksWhenNothingHeals) {
  const Load load = random_load(1, kDayMs / 3, 5);
  Scenario scenario{{10, 10}, false, true, true, 10'000};
  EXPECT_EQ(simulate(load, scenario).completed, std::ssize(load));
  scenario.healing = false;
  EXPECT_LT(simulate(load, scenario).completed, std::ssize(load));
}

}  // namespace
}  // namespace ez::fleet
