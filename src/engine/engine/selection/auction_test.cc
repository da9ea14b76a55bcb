#include "core/auction.h"

#include "core/step_back.h"
#include "core/voters.h"
#include "engine/selection/test_world.h"

namespace ez::engine {
namespace {

class AuctionTest : public ::testing::Test, public SelectorWorld {
 protected:
  AgentId bidder(const std::string& name) { return agent(name, 1, "firm", core::with_bidder({}, name)); }

  void offer(const std::string& keys = "", const std::string& budget = "10") {
    workflow("name: w\nrepository: /r\nbudget: {cost_usd: " + budget +
             "}\ntasks:\n  - {id: t, assign: auction, prompt: p, verify: v, " + keys + "}\n");
    id = start_red("w");
    pass(1'000);
    select();
  }

  // Whether it was taken.
  bool bid(AgentId by, std::int64_t price_microusd) {
    core::pb::Command command;
    core::pb::PlaceBid& place = *command.mutable_place_bid();
    place.set_run(id.value);
    place.set_task("t");
    place.set_agent(by.value);
    place.mutable_bid()->set_price_microusd(price_microusd);
    place.mutable_bid()->set_time_ms(20'000);
    place.mutable_bid()->set_chance_percent(90);
    return !send(std::move(command)).error;
  }

  void offer_to_both(const std::string& keys = "", const std::string& budget = "10") {
    offer(keys, budget);
    EXPECT_TRUE(bid(low, 100'000));
    EXPECT_TRUE(bid(high, 300'000));
  }

  std::vector<core::Lease> take(AgentId by) {
    select();
    reread();
    return assign(by, id, {"t"});
  }

  const core::pb::AgentScore& record(const std::string& name) {
    select();
    return *state.experience.scores.at({"default", "firm@" + name});
  }

  const AgentId merger = agent("exec");
  const AgentId low = bidder("low");
  const AgentId high = bidder("high");
  RunId id;
};

TEST_F(AuctionTest, TheWinnerAloneGetsItAndEarnsTheSecondPriceWhenItIsMerged) {
  offer_to_both();
  EXPECT_TRUE(take(high).empty());
  EXPECT_FALSE(bid(high, 1));
  finish(low, id, "t", "", "work");
  EXPECT_EQ(record("low").earned_microusd(), 0);
  finish(merger, id, "t");
  EXPECT_EQ(run(id).cost_microusd, 300'000);
  EXPECT_EQ(record("low").earned_microusd(), 300'000);
}

TEST_F(AuctionTest, WaitsForTheSilentUntilTheWindowCloses) {
  offer("budget: {cost_usd: 1}");
  EXPECT_FALSE(bid(low, 1'000'001));
  EXPECT_FALSE(bid(merger, 1));
  EXPECT_TRUE(bid(low, 100'000));
  EXPECT_TRUE(take(low).empty());
  pass(10'000);
  EXPECT_EQ(take(low).at(0).reserve_microusd, 100'000);
}

TEST_F(AuctionTest, AMissedDeadlineCostsThePenaltyAndTheSecondTakesOver) {
  offer_to_both("auction: {penalty: 0.5}");
  const core::Lease late = take(low).at(0);
  pass(20'000);
  EXPECT_EQ(take(high).size(), 1U);
  end(late, "", 300'000);
  EXPECT_EQ(run(id).cost_microusd, 0);
  EXPECT_EQ(record("low").penalties_microusd(), 150'000);
}

TEST_F(AuctionTest, AWinnerThatDoesNotComeOrIsLostHasBrokenItsContract) {
  offer_to_both();
  select();
  select();
  pass(10'000);
  select();
  EXPECT_EQ(take(high).size(), 1U);
  bidder("high");  // starts again
  EXPECT_EQ(record("low").breaches(), 1U);
  EXPECT_EQ(record("high").breaches(), 1U);
  EXPECT_EQ(run(id).cost_microusd + run(id).reserved_microusd, 0);
}

TEST_F(AuctionTest, AClaimOfSuccessIsNotBelievedAndARetryAsksAnew) {
  offer_to_both();
  end(take(low).at(0), "");
  select();
  finish(high, id, "t", "", "work");
  end(take(merger).at(0), "VERIFY_FAILED");
  pass(5'000);
  EXPECT_EQ(record("low").accepted(), 0U);
  EXPECT_EQ(record("high").earned_microusd(), 0);
  EXPECT_EQ(state_of(id, "t"), core::TaskState::kPaused);
  decide(id, "t", core::pb::ControlTask::RETRY);
  select();
  EXPECT_TRUE(core::is_on_offer(run(id).tasks[0]));
  EXPECT_TRUE(run(id).tasks[0].get().selection->bids().empty());
}

TEST_F(AuctionTest, NoBidFitsTheBudget) {
  offer_to_both("", "0.05");
  EXPECT_TRUE(take(low).empty());
  EXPECT_TRUE(run(id).budget_paused);
}

TEST_F(AuctionTest, OwnAgentsCompeteWithTheirRecord) {
  worker("own", 90, 10'000, 1);
  offer_to_both();
  EXPECT_EQ(type_of(dispatch().at(0)), "own");
}

class CollaborationTest : public ::testing::Test, public SelectorWorld {};

TEST_F(CollaborationTest, WhoStepsBackWaitsForTheMergeAndUsesNoAttempt) {
  workflow("name: w\nrepository: /r\ntasks: [{id: a, run: x}, {id: b, run: x}]\n");
  const RunId id = start("w");
  const AgentId exec = agent("exec");
  const auto leases = assign(exec, id, {"a", "b"});
  send(core::step_back(leases.at(1), "a", "file"));
  pass(60'000);
  report(leases[0], core::pb::ReportResult::SUCCEEDED, "", "work");
  reread();
  pass(60'000);
  EXPECT_EQ(state_of(id, "b"), core::TaskState::kBackoff);
  finish(exec, id, "a");
  pass(2'000);
  EXPECT_EQ(state_of(id, "b"), core::TaskState::kReady);
  EXPECT_EQ(run(id).tasks[1].failures, 0U);
}

TEST_F(CollaborationTest, WeightsAreKeptByNamespace) {
  workflow("name: w\ntasks: [{id: a, run: x, quorum: {}}]\n");
  const RunId id = start("w");
  end(assign(agent("exec"), id, {"a"}).at(0), "", 0,
      R"({"ballots": [{"agent": "x", "conduct": "lied"}, 7]})");
  reread();
  EXPECT_EQ(core::voters_view(state, "default").at(0).int_or("weight_permille", 0), 500);
  EXPECT_TRUE(core::voters_view(state, "another").empty());
}

TEST_F(CollaborationTest, ASuccessWithoutAVoteDoesNotCount) {
  workflow("name: w\ntasks: [{id: a, run: x, quorum: {}}]\n");
  const RunId id = start("w");
  end(assign(agent("exec"), id, {"a"}).at(0), "", 0, "{}");
  EXPECT_NE(state_of(id, "a"), core::TaskState::kSucceeded);
  EXPECT_EQ(run(id).tasks[0].get().error.code, "QUORUM_NOT_REACHED");
}

}  // namespace
}  // namespace ez::engine
