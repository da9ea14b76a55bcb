#include "worker/attempt/reviewer.h"

#include <gtest/gtest.h>

namespace ez::agents {
namespace {

TEST(ReviewerShare, IsHalfOfWhatTheAuthorLeft) {
  EXPECT_EQ(reviewer_share(5'000'000, 1'000'000, false), 2'000'000);
  EXPECT_EQ(reviewer_share(500'000, 1'000'000, false), 600'000);
}

TEST(ReviewerShare, OfAGoalPaysForAReviewThoughManyAgentsShareTheBudget) {
  constexpr std::int64_t kOneOf32 = 20'000'000 / 4 * 3 / 32;
  EXPECT_EQ(reviewer_share(kOneOf32, 0, true), 1'875'000);
  EXPECT_EQ(reviewer_share(4 * kOneOf32, 0, true), 3'000'000);
  EXPECT_EQ(reviewer_share(kOneOf32, 10'000'000, true), 6'000'000);
}

}  // namespace
}  // namespace ez::agents
