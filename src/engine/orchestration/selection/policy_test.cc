#include "orchestration/selection/policy.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>

#include "base/random.h"
#include "config/text.h"
#include "orchestration/selection/forecast.h"
#include "orchestration/selection/intervals.h"
#include "orchestration/selection/outcomes.h"
#include "orchestration/selection/replay.h"

namespace ez::orchestration::selection {
namespace {

std::vector<Candidate> cheap_and_strong() {
  return {{first_score(0.6, 0.03, 0.1)}, {first_score(0.75, 0.6, 0.05)}};
}

Appraisal best_under(const Terms& terms) { return rank_agents(cheap_and_strong(), {}, terms).front(); }

TEST(SelectionPolicy, FollowsCheckWorthMoneyAndTime) {
  EXPECT_EQ(best_under({kRedCheck}).candidate, 0U);
  EXPECT_EQ(best_under({kGreenCheck}).candidate, 1U);
  EXPECT_EQ(best_under({kRedCheck, 50}).candidate, 1U);
  EXPECT_EQ(best_under({kRedCheck, 50, 0.5}).candidate, 0U);
  EXPECT_EQ(best_under({kRedCheck, 5, kUnlimited, 0.07}).candidate, 1U);
  EXPECT_EQ(best_under({kRedCheck, 5, kUnlimited, 0}).candidate, 1U);  // late anyway: the quickest
  EXPECT_EQ(best_under({kRedCheck, 0.1}).standing, Standing::kNotWorthIt);
  EXPECT_EQ(best_under({kRedCheck, 5, 0.01}).standing, Standing::kTooDear);
}

TEST(SelectionPolicy, WaitingMovesATaskButNeverStopsIt) {
  std::vector<Candidate> agents = cheap_and_strong();
  agents[0].wait_hours = 100;
  const auto ranked = rank_agents(agents, {}, {kRedCheck});
  EXPECT_EQ(ranked[0].candidate, 1U);
  EXPECT_TRUE(ranked[1].may_be_chosen());
}

TEST(SelectionPolicy, StopsWhenSeveralAgentsHaveFailedUnlessTheTaskIsWorthMore) {
  const std::vector<Candidate> last{{first_score(0.7, 0.55, 0)}};
  Difficulty task;
  EXPECT_NEAR(task.chance_of(last[0].score.rating), 0.7, 0.01);
  task.refused(first_score(0.6, 0, 0).rating, kPerfectCheck);
  EXPECT_EQ(rank_agents(last, task, {kPerfectCheck})[0].standing, Standing::kFit);
  for (const double solves : {0.6, 0.55, 0.75}) task.refused(first_score(solves, 0, 0).rating, kPerfectCheck);
  EXPECT_EQ(rank_agents(last, task, {kPerfectCheck})[0].standing, Standing::kNotWorthIt);
  EXPECT_EQ(rank_agents(last, task, {kPerfectCheck, 20})[0].standing, Standing::kFit);
  Terms of_a_run;
  of_a_run.stake_usd = 100;
  EXPECT_EQ(rank_agents(last, task, of_a_run)[0].standing, Standing::kFit);
  of_a_run.check = kGreenCheck;  // what it accepts now is probably wrong
  EXPECT_EQ(rank_agents(last, task, of_a_run)[0].standing, Standing::kNotWorthIt);
}

TEST(SelectionPolicy, HardTasksDoNotMakeAnAgentLookExpensive) {
  Score score = first_score(0.7, 0.4, 0);
  learn(score, {true, 0.5, kPerfectCheck, 0.5, 0, true}, 1);
  EXPECT_DOUBLE_EQ(score.cost_usd, 0.4);
}

// Three agents that are what their first scores say, but that the cheapest can break.
class ChangingFleet {
 public:
  ChangingFleet(std::uint64_t seed, Trust check) : random_(seed), check_(check) {}

  // Whether the cheapest got the task first.
  bool play(bool broken) {
    double level = -15;
    for (int i = 0; i < 12; ++i) level += 2.5 * uniform();
    std::vector<std::size_t> untried{0, 1, 2};
    Difficulty task;
    bool cheapest_first = false;
    while (!untried.empty()) {
      std::vector<Candidate> candidates;
      for (const std::size_t agent : untried) candidates.push_back({scores_[agent]});
      const Appraisal best = rank_agents(candidates, task, {check_, 5, kUnlimited, kUnlimited, clock_})[0];
      if (!best.may_be_chosen()) break;
      const std::size_t chosen = untried[best.candidate];
      if (untried.size() == 3) cheapest_first = chosen == 0;
      std::erase(untried, chosen);
      const bool right =
          !(broken && chosen == 0) && uniform() < 1 / (1 + std::exp(level - truth_[chosen].rating));
      const bool accepted = uniform() < (right ? 1 - check_.refuses_right : check_.accepts_wrong);
      learn(scores_[chosen], {accepted, best.accepted, check_, truth_[chosen].cost_usd, 0}, ++clock_);
      for (Score& score : scores_) review(score, clock_);
      if (accepted) break;
      task.refused(scores_[chosen].rating, check_);
    }
    return cheapest_first;
  }

  int firsts_of(int tasks, bool broken) {
    int firsts = 0;
    for (int i = 0; i < tasks; ++i) firsts += play(broken) ? 1 : 0;
    return firsts;
  }

 private:
  double uniform() { return static_cast<double>(random_.below(1'000'000)) / 1e6; }

  SeededRandom random_;
  Trust check_;
  const std::vector<Score> truth_{first_score(0.6, 0.03, 0), first_score(0.7, 0.4, 0),
                                  first_score(0.75, 0.7, 0)};
  std::vector<Score> scores_ = truth_;
  std::uint64_t clock_ = 0;
};

TEST(SelectionPolicy, LeavesAnAgentThatTurnsBadAndFindsItAgain) {
  for (const Trust check : {kPerfectCheck, kRedCheck}) {
    int left = 0, found = 0, while_broken = 0;
    for (std::uint64_t seed = 1; seed <= 100; ++seed) {
      ChangingFleet fleet(seed, check);
      fleet.firsts_of(100, false);
      left += fleet.firsts_of(20, true) < 20 ? 1 : 0;
      while_broken += fleet.firsts_of(100, true);
      fleet.firsts_of(100, false);
      found += fleet.firsts_of(20, false) > 15 ? 1 : 0;
    }
    std::printf("of 100: left %d, found again %d; %d %% of tasks while broken\n", left, found,
                while_broken / 100);
    // A check that accepts wrong work can hide the change for a while.
    EXPECT_GE(left, check.accepts_wrong == 0 ? 100 : 95);
    EXPECT_LE(while_broken / 100, 15);
    EXPECT_GE(found, check.accepts_wrong == 0 ? 100 : 85);
  }
}

TEST(SelectionPolicy, KnowsVersionsOfOneModel) {
  EXPECT_EQ(config::model_family("cloud/acme-5.1-large-20260101"), "acme-large");
  EXPECT_EQ(config::model_family("acme-v4-large-latest"), "acme-large");
  EXPECT_NE(config::model_family("acme-7b"), config::model_family("acme-70b"));
}

TEST(SelectionOutcomes, ReadsWhatItWritesAndWhatSpreadsheetsSave) {
  const auto own = parse_outcomes(std::string(kOutcomesHead) + outcome_line("t", "a, \"b\"", {true, 0.5}));
  ASSERT_TRUE(own.ok());
  EXPECT_EQ(own->agents[0], "a, \"b\"");
  const auto saved =
      parse_outcomes("\xEF\xBB\xBFresolved,x,agent,cost_usd,instance_id\r\nTRUE,,a,1e-2,t\r\n\r\n");
  ASSERT_TRUE(saved.ok());
  EXPECT_EQ(saved->tasks[0][0]->cost_usd, 0.01);
  for (const char* text : {"Instance_ID;Agent;Resolved;Cost_USD\n;;;\nt;a, b;1;0.5\n",
                           "instance_id\tagent\tresolved\tcost_usd\rt\ta, b\t1\t0.5\r"}) {
    const auto read = parse_outcomes(text);
    ASSERT_TRUE(read.ok()) << read.error().message();
    EXPECT_EQ(read->agents, std::vector<std::string>{"a, b"});
    EXPECT_EQ(read->tasks[0][0]->cost_usd, 0.5);
  }
  for (const char* wrong : {"t,a,1,1", "u,a,2,1", "u,a,1,nan", "u,a,1,-1", "u,a,1", "\"u,a,1,1", ",a,1,1"}) {
    const auto read = parse_outcomes(std::string(kOutcomesHead) + "t,a,1,1\n" + wrong);
    ASSERT_FALSE(read.ok()) << wrong;
    EXPECT_TRUE(read.error().message().starts_with("line 3")) << read.error().message();
  }
}

TEST(SelectionReplay, KnowsNothingOfTheTaskThatItPlays) {
  // Each task is solved by the agent that fails the other, so what the other half tells misleads.
  const auto table = parse_outcomes(std::string(kOutcomesHead) + "s,a,1,.1\ns,b,0,.1\nt,a,0,.1\nt,b,1,.1\n");
  ReplayOptions options;
  options.agents = {0, 1};
  options.tasks = 2;
  options.worth_usd = 100;  // enough for a second attempt
  EXPECT_NEAR(replay_policy(*table, options).cost_usd, 0.2, 1e-9);
}

TEST(SelectionIntervals, AreThoseOfTheTextbook) {
  EXPECT_NEAR(share_of(8, 10).interval->low, 0.490, 0.001);
  EXPECT_NEAR(share_of(8, 10).interval->high, 0.943, 0.001);
  EXPECT_NEAR(mean_of(std::vector<double>{1, 2, 3, 4, 5}).interval->high, 4.963, 0.001);
  EXPECT_FALSE(mean_of(std::vector<double>{1}).interval);
}

TEST(SelectionForecast, AddsLaddersAlongTheGraphAndNarrowsWithExperience) {
  std::vector<OpenWork> work(2);
  work[0] = {{}, 100, 10, 10, 0, {{0.5, 1, 1, 1'000}, {1, 2, 2, 1'000}}};
  work[1] = {{0}, 1, 1, 1, 1, {{1, 0, 5, 1'000}}};
  const Forecast known = forecast(work);
  EXPECT_NEAR(known.cost_usd.likely, 200, 10);
  EXPECT_NEAR(known.hours.likely, 25, 2);
  for (Rung& rung : work[0].ladder) rung.attempts = 0;
  EXPECT_GT(forecast(work).cost_usd.worst_in_ten, 1.5 * known.cost_usd.worst_in_ten);
}

}  // namespace
}  // namespace ez::orchestration::selection
