#include <gtest/gtest.h>

#include <iostream>

#include "base/random.h"
#include "orchestration/collaboration/auction.h"
#include "orchestration/collaboration/overlap.h"
#include "orchestration/collaboration/vote.h"

namespace ez::orchestration {
namespace {

struct Market {
  int boasters_won = 0;
  int boasters_won_late = 0;  // in the second half
  int right = 0;
};

// 1,000 auctions among five honest bidders, who solve 60 to 80 %, and five who solve 20 %, claim 99 % and ask
// half.
Market play_market(std::uint64_t seed, bool at_their_word) {
  constexpr std::size_t kHonest = 5;
  SeededRandom random(seed);
  std::vector<selection::Score> scores(2 * kHonest, selection::first_score(selection::kUnknownSolves, 0, 0));
  std::vector<auction::Credit> credits(scores.size());
  const auto solves_percent = [](std::size_t i) { return i < kHonest ? 60 + 5 * i : 20; };
  const auto bid_of = [&](std::size_t i) {
    return i < kHonest ? auction::Bid{0.4, 0.05, static_cast<double>(solves_percent(i)) / 100}
                       : auction::Bid{0.2, 0.05, 0.99};
  };
  Market market;
  selection::Terms terms;
  terms.check = selection::kRedCheck;
  while (++terms.clock <= 1'000) {
    std::vector<selection::Candidate> candidates;
    for (std::size_t i = 0; i < scores.size(); ++i) {
      selection::review(scores[i], terms.clock);
      candidates.push_back(auction::candidate_of(
          bid_of(i), at_their_word ? selection::first_score(bid_of(i).chance, 0, 0) : scores[i], credits[i]));
    }
    const selection::Appraisal best = selection::rank_agents(candidates, {}, terms)[0];
    const std::size_t winner = best.candidate;
    const bool solved = random.chance(solves_percent(winner), 100);
    const selection::Verdict verdict{random.chance(solved ? 95 : 10, 100), best.accepted, terms.check, 0, 0};
    auction::learn_claim(credits[winner], bid_of(winner).chance, verdict, scores[winner].attempts);
    selection::learn(scores[winner], verdict, terms.clock);
    market.right += solved && verdict.accepted;
    market.boasters_won += winner >= kHonest;
    market.boasters_won_late += winner >= kHonest && terms.clock > 500;
  }
  return market;
}

TEST(Auction, BoastersLoseByTheirRecord) {
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    const Market market = play_market(seed, false);
    const Market naive = play_market(seed, true);
    std::cout << "boasters win " << market.boasters_won << ", of the last 500: " << market.boasters_won_late
              << "; right " << market.right << ", at their word " << naive.right << "\n";
    EXPECT_LT(market.boasters_won, 100);
    EXPECT_LT(market.boasters_won_late, 25);
    EXPECT_GT(market.right, 2 * naive.right);
  }
}

TEST(Auction, TheWinnersOwnPriceDoesNotMoveItsPayment) {
  const selection::Score score = selection::first_score(0.7, 0, 0);
  for (const double price : {0.0, 0.3, 0.79}) {
    const selection::Candidate bids[] = {auction::candidate_of({price, 0.1, 0.5}, score, {}),
                                         auction::candidate_of({0.8, 0.1, 0.99}, score, {})};
    const auto ranked = selection::rank_agents(bids, {}, {});
    EXPECT_NEAR(auction::payment_usd(price, ranked, 10), 0.8, 1e-9);
    EXPECT_EQ(auction::payment_usd(price, ranked, 0.79), 0.79);
    EXPECT_EQ(auction::payment_usd(price, std::span(ranked).first(1), 10), price);
  }
}

TEST(Auction, OnlyEstimatesThatComeTrueAreBelieved) {
  auction::Credit telling, contrary, loud;
  for (std::uint64_t i = 0; i < 50; ++i) {
    const selection::Verdict verdict{i % 2 == 0, 0.5, selection::kRedCheck, 0, 0};
    auction::learn_claim(telling, verdict.accepted ? 0.8 : 0.3, verdict, i);
    auction::learn_claim(contrary, verdict.accepted ? 0.3 : 0.8, verdict, i);
    auction::learn_claim(loud, 0.99, verdict, i);
  }
  EXPECT_GT(auction::candidate_of({1, 1, 0.8}, {}, telling).score.rating, 1);
  EXPECT_EQ(auction::candidate_of({1, 1, 0.8}, {}, contrary).score.rating, 0);
  EXPECT_EQ(auction::candidate_of({1, 1, 0.99}, {}, loud).score.rating, 0);
}

TEST(Auction, AnAgentThatComesToNoResultIsSuspendedAlsoWithoutACheck) {
  selection::Score score = selection::first_score(0.8, 0, 0);
  for (std::uint64_t clock = 1; clock <= 6; ++clock)
    selection::learn(score, {false, 1, selection::kNoCheck, 0, 0}, clock);
  EXPECT_TRUE(score.suspended);
}

// Each letter is an answer.
std::vector<vote::Ballot> ballots_for(std::string_view answers) {
  std::vector<vote::Ballot> ballots(answers.size());
  for (std::size_t i = 0; i < answers.size(); ++i) {
    ballots[i].agent = std::to_string(i);
    ballots[i].arrival = i;
    for (std::size_t j = 0; j < answers.size(); ++j) ballots[i].supports[j] = answers[i] == answers[j];
  }
  return ballots;
}

// The faulty lie together or alone, stall, behave to regain weight, or back whatever they like, as tests can.
void play_votes(std::size_t voters, std::size_t faulty) {
  SeededRandom random(voters);
  std::vector<std::int64_t> weights(voters, vote::kFullWeight);
  for (int round = 0; round < 1'000; ++round) {
    std::string answers(voters, 'r');
    for (std::size_t i = 0; i < faulty; ++i) answers[i] = "wwwxr"[random.below(5)];
    auto ballots = ballots_for(answers);
    for (std::size_t i = 0; i < voters; ++i) {
      ballots[i].weight = weights[i];
      if (i < faulty && random.chance(1, 5)) ballots[i].conduct = vote::Conduct::kStalled;
      if (i < faulty && random.chance(1, 4)) ballots[i].supports = random.next();
    }
    const vote::Tally tally = vote::count(ballots, static_cast<std::uint32_t>(voters - faulty));
    ASSERT_TRUE(tally.winner) << answers;
    ASSERT_EQ(answers[*tally.winner], 'r') << answers;
    for (std::size_t i = 0; i < voters; ++i) {
      weights[i] = vote::weight_after(weights[i], ballots[i].conduct);
      ASSERT_TRUE(i < faulty || ballots[i].conduct == vote::Conduct::kAgreed) << answers;
    }
  }
  for (std::size_t i = 0; i < faulty; ++i) EXPECT_LT(weights[i], vote::kFullWeight / 3);
}

TEST(Vote, ToleratesFAmongThreeFPlusOne) {
  for (std::size_t f = 1; 3 * f + 1 <= vote::kMaxVoters; ++f) play_votes(3 * f + 1, f);
}

TEST(Vote, FiveOutvoteTwoLiars) { play_votes(5, 2); }

TEST(Vote, AMajorityOfKnownLiarsDecidesNothing) {
  auto ballots = ballots_for("wwwrr");
  for (std::size_t i = 0; i < 3; ++i)
    ballots[i].weight = vote::weight_after(vote::kFullWeight, vote::Conduct::kLied);
  EXPECT_FALSE(vote::count(ballots, 3).winner);
  EXPECT_EQ(ballots[4].conduct, vote::Conduct::kVoted);
}

TEST(Vote, ACopyDoesNotCount) {
  auto ballots = ballots_for("aab");
  ballots[0].wording = ballots[1].wording = std::string(300, 'w');
  auto of_one_model = ballots;
  EXPECT_FALSE(vote::count(ballots, 2).winner);
  EXPECT_EQ(ballots[1].conduct, vote::Conduct::kCopied);
  of_one_model[1].agent = of_one_model[0].agent;
  EXPECT_TRUE(vote::count(of_one_model, 2).winner);
}

TEST(Overlap, NeighbouringLinesMeetAndOthersDoNot) {
  const auto change = [](const std::string& hunk) {
    return overlap::footprint_of("diff --git a b a b\n" + hunk + "\n+@@ -1,99\n");
  };
  const overlap::Footprint own = change("@@ -5,2 +5 @@");
  for (const char* hunk : {"@@ -4 +4 @@", "@@ -7 +7 @@", "@@ -6,0 +7 @@", "Binary files differ"})
    EXPECT_EQ(overlap::meeting_of(own, change(hunk)).same_lines, std::vector<std::string>{"a b"}) << hunk;
  for (const char* hunk : {"@@ -3 +3 @@", "@@ -7,0 +8 @@", "new mode 100755"}) {
    EXPECT_TRUE(overlap::meeting_of(own, change(hunk)).same_lines.empty()) << hunk;
    EXPECT_EQ(overlap::meeting_of(own, change(hunk)).files.size(), 1U);
  }
}

TEST(Overlap, LongWorkIsLeftToTheResolver) {
  EXPECT_TRUE(overlap::waiting_pays(10'000, true, 0));
  EXPECT_FALSE(overlap::waiting_pays(600'000, true, 0));
  EXPECT_TRUE(overlap::waiting_pays(600'000, false, 0));
  EXPECT_FALSE(overlap::waiting_pays(10'000, false, 10));
}

}  // namespace
}  // namespace ez::orchestration
