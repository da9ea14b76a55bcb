#include "core/ready.h"
#include "engine/selection/reports.h"
#include "engine/selection/test_world.h"
#include "engine/work_item.h"
#include "orchestration/agent_choice.h"

namespace ez::engine {
namespace {

class SelectorTest : public ::testing::Test, public SelectorWorld {
 protected:
  SelectorTest() {
    agent("exec");
    worker("cheap", 60, 30'000, 2);
    worker("strong", 75, 600'000, 2);
  }

  // Tasks t0, t1 … side by side.
  RunId begin(const std::string& keys = "", const std::string& head = "", int tasks = 1) {
    std::string source = "name: w\nrepository: /r\n" + head + "\ntasks:\n";
    for (int i = 0; i < tasks; ++i)
      source +=
          "  - {id: t" + std::to_string(i) + ", agent: {type: auto}, prompt: p, verify: v, " + keys + "}\n";
    workflow(source);
    return is_known_red ? start_red("w") : start("w");
  }

  core::Lease only(const std::string& type) {
    const auto leases = dispatch();
    EXPECT_EQ(leases.size(), 1U);
    EXPECT_EQ(type_of(leases.at(0)), type);
    return leases.at(0);
  }

  Value score(const std::string& name, const std::string& name_space = "default") {
    select();
    for (const Value& one : scores_view(state, name_space)) {
      if (one.string_or("agent", "") == name) return one;
    }
    return {};
  }

  bool is_known_red = true;
};

TEST_F(SelectorTest, ClimbsFromCheapToStrongAndAsksWhenAllHaveTried) {
  is_known_red = false;
  const RunId id = begin("");
  end(only("exec"), "COMMAND_FAILED");
  end(only("cheap"), "VERIFY_FAILED", 10'000);
  reread();
  const core::Lease second = only("strong");
  protocol::WorkItem item;
  ASSERT_TRUE(fill_work_item(item, run(id), second).ok());
  EXPECT_EQ(item.findings, "The agent cheap/m-1 tried this task. it said VERIFY_FAILED");
  end(second, "VERIFY_FAILED");
  EXPECT_EQ(score("cheap/m-1").int_or("cost_microusd", 0), 20'000);
  EXPECT_EQ(score("cheap/m-1", "other").int_or("attempts", -1), 0);
  EXPECT_EQ(state_of(id, "t0"), core::TaskState::kPaused);
  decide(id, "t0", core::pb::ControlTask::RETRY);
  end(dispatch().at(0), "");
  EXPECT_EQ(run(id).state, core::RunState::kSucceeded);
}

TEST_F(SelectorTest, RunsOneCheckOnceAndGoesToTheStrongAgentWhenItIsGreen) {
  is_known_red = false;
  begin("", "", 2);
  end(only("exec"), "");
  const auto leases = dispatch();
  ASSERT_EQ(leases.size(), 2U);
  for (const core::Lease& lease : leases) EXPECT_EQ(type_of(lease), "strong");
}

TEST_F(SelectorTest, TrustsTheTestsOfAnotherAgentButNotTheAuthorsOwn) {
  is_known_red = false;
  begin("proof: red-green");
  only("strong");
  begin("check: write");
  only("cheap");
}

TEST_F(SelectorTest, TheAuthorsOwnTestsDoNotPreventAFirstAttempt) {
  begin("proof: red-green, worth: 0.6");
  only("cheap");
}

TEST_F(SelectorTest, StopsWhenNoAttemptIsWorthItsPrice) {
  const RunId id = begin("worth: 1, on_failure: fail");
  end(only("cheap"), "VERIFY_FAILED");
  select();
  EXPECT_EQ(run(id).error.code, "VERIFY_FAILED");
  EXPECT_NE(run(id).error.message.find("not worth another attempt: strong/m-1"), std::string::npos);
}

TEST_F(SelectorTest, AProviderAtItsLimitIsPassedOverAndNotBlamed) {
  begin("retry: {max_attempts: 1}");
  end(only("cheap"), "MODEL_RATE_LIMITED");
  only("strong");
  EXPECT_EQ(score("cheap/m-1").int_or("attempts", -1), 0);
  pass(61'000);
  start_red("w");
  only("cheap");
}

TEST_F(SelectorTest, ATimeoutIsARefusal) {
  begin("timeout: {start_to_close: 1m}");
  only("cheap");
  pass(61'000);
  only("strong");
}

TEST_F(SelectorTest, ChoosesAgainWhenTheWorkerLeavesOrTheRunWasPaused) {
  const RunId id = begin("", "budget: {cost_usd: 10}");
  select();
  EXPECT_EQ(run(id).reserved_microusd, 120'000);
  control(id, core::pb::ControlRun::PAUSE);
  EXPECT_EQ(run(id).reserved_microusd, 0);
  control(id, core::pb::ControlRun::RESUME);
  select();
  core::pb::Command leave;
  leave.mutable_remove_agent()->set_agent(state.agent_names.at("cheap").value);
  send(leave);
  select();
  EXPECT_EQ(only("strong").reserve_microusd, 2'400'000);
}

TEST_F(SelectorTest, AsksBeforeItSpendsWhatCannotSuffice) {
  const RunId id = begin("", "budget: {cost_usd: 0.05}", 10);
  EXPECT_TRUE(dispatch().empty());
  EXPECT_TRUE(run(id).budget_paused);
  control(id, core::pb::ControlRun::RESUME);
  EXPECT_EQ(only("cheap").reserve_microusd, 50'000);
}

TEST_F(SelectorTest, ANewVersionKeepsTheRatingAndLearnsAnew) {
  begin();
  end(only("cheap"), "");
  const Value learned = score("cheap/m-1");
  for (const std::string model : {"m-1", "m-2"}) {
    worker("cheap", 10, 40'000, 2, model);
    EXPECT_EQ(*score("cheap/" + model).find("rating"), *learned.find("rating"));
    EXPECT_EQ(score("cheap/" + model).int_or("attempts_of_version", -1), 0);
  }
}

TEST_F(SelectorTest, AnOptimizerLeavesPinnedModelsAndSpecialAgentsAlone) {
  agent("deploy", 1, "deploy");
  now_ms += 1'000;
  workflow(
      "name: w\noptimizer: ml-agent-selector\ntasks:\n"
      "  - {id: a, prompt: p, agent: {type: cheap, model: m-1}}\n"
      "  - {id: b, prompt: p, agent: {type: deploy}}\n");
  EXPECT_EQ(run(start("w")).tasks[0].get().selection, nullptr);
  only("deploy");
}

TEST_F(SelectorTest, DurationsSeenBeforeOrderTasksAndWorkers) {
  workflow("name: w\noptimizer: ml-agent-selector\ntasks: [{id: short, run: x}, {id: long, run: x}]\n");
  const AgentId slow = agent("slow");
  const auto take = [&](AgentId by, RunId id, const std::string& task, std::int64_t ms) {
    const core::Lease lease = assign(by, id, {task}).at(0);
    now_ms += ms;
    end(lease, "");
  };
  const RunId first = start("w");
  EXPECT_LT(core::serve_key(run(first), 0), core::serve_key(run(first), 1));
  take(state.agent_names.at("exec"), first, "short", 1'000);
  take(state.agent_names.at("exec"), first, "long", 600'000);
  reread();
  const RunId second = start("w");
  EXPECT_LT(core::serve_key(run(second), 1), core::serve_key(run(second), 0));
  take(slow, second, "short", 3'000);
  const orchestration::AgentCandidate two[] = {{0, false, 0, 1, state.agents.at(slow).slower_permille}, {}};
  EXPECT_EQ(orchestration::choose_agent(two), 1U);
}

}  // namespace
}  // namespace ez::engine
