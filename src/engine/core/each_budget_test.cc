#include "core/each_budget.h"

#include "core/test_world.h"

namespace ez::core {
namespace {

class EachBudget : public ::testing::Test {
 protected:
  // The first agent takes $2 for an item, so each of six batches is expected to take $2 of the other $7.
  void begin(std::uint32_t semantics = kSemantics) {
    add_workflow();
    world.semantics = semantics;
    run = world.start("do", R"({"each": "ls"})");
    work("first", 200, R"({"done": 1})");
  }
  // The first agent's result is that of an earlier run, and so is its cost.
  void retry(const std::string& inputs = R"({"each": "ls"})") {
    add_workflow();
    pb::Command command;
    pb::StartRun& start = *command.mutable_start_run();
    start.set_namespace_("default");
    start.set_workflow("do");
    start.set_inputs(inputs);
    pb::SeedTask& first = *start.add_seeds();
    first.set_task("first");
    first.set_state(static_cast<std::uint32_t>(TaskState::kSucceeded));
    first.set_output(R"({"done": 1})");
    run = world.send(std::move(command)).run;
  }
  void add_workflow() {
    world.workflow(
        "name: do\nbudget: {cost_usd: 9}\n"
        "inputs: {each: {type: string}, priced_by_items: {type: bool, default: false},\n"
        "         agents_are_free: {type: bool, default: false}}\n"
        "tasks:\n  - {id: first, agent: {type: claude}, prompt: x}\n"
        "  - {id: batch-1, dependencies: [first], agent: {type: claude}, prompt: x, on_failure: continue,\n"
        "     for_each: '${{ [[1, 2], [3, 4], [5, 6], [7, 8], [9, 10], [11, 12]] }}'}\n");
    agent = world.agent("one", 8, "claude");
  }
  // Without an output, the budget ends it.
  void work(const std::string& task, std::int64_t cents, const std::string& output) {
    pb::ReportResult result;
    result.set_outcome(output.empty() ? pb::ReportResult::FAILED : pb::ReportResult::SUCCEEDED);
    if (output.empty()) result.set_error_code("BUDGET_EXCEEDED");
    result.set_output(output);
    result.set_cost_microusd(cents * 10'000);
    world.report(world.assign(agent, run, {task}).at(0), result);
    world.reread();
  }
  [[nodiscard]] std::uint32_t ready() const {
    return world.run(run).counts[static_cast<int>(TaskState::kReady)];
  }

  TestWorld world;
  AgentId agent;
  RunId run;
};

TEST_F(EachBudget, AsManyBatchesStartAsTheMeasuredPriceAllows) {
  begin();
  EXPECT_EQ(ready(), 3U);
  work("batch-1.0", 20, R"({"done": 2})");
  EXPECT_EQ(ready(), 5U);
}

TEST_F(EachBudget, SharesStayEqualUntilAllReplicasKnowThePrice) {
  begin(kItemPriceSemantics - 1);
  EXPECT_EQ(ready(), 6U);
  EXPECT_FALSE(is_priced_by_items(world.run(run)));
}

TEST_F(EachBudget, ARetryMeasuresThePriceAnewWithFourBatches) {
  retry();
  EXPECT_EQ(ready(), 4U);
  work("batch-1.0", 220, R"({"done": 2})");
  EXPECT_EQ(ready(), 3U) << "$6.80 is left, and a batch costs $2.20";
}

TEST_F(EachBudget, APriceOfNothingIsMeasuredToo) {
  retry();
  work("batch-1.0", 0, R"({"done": 2})");
  EXPECT_EQ(ready(), 5U);
}

TEST_F(EachBudget, ARetryOfFreeAgentsStartsAllBatches) {
  retry(R"({"each": "ls", "agents_are_free": true})");
  EXPECT_EQ(ready(), 6U);
}

TEST_F(EachBudget, ASpentBudgetPausesAndFailsNoBatch) {
  begin();
  for (const char* task : {"batch-1.0", "batch-1.1", "batch-1.2"}) work(task, 200, R"({"done": 2})");
  work("batch-1.3", 90, "");
  EXPECT_TRUE(world.run(run).budget_paused);
  pb::Command more;
  more.mutable_adjust_budget()->set_run(run.value);
  more.mutable_adjust_budget()->set_add_microusd(6'000'000);
  world.send(std::move(more));
  EXPECT_EQ(ready(), 3U);
}

}  // namespace
}  // namespace ez::core
