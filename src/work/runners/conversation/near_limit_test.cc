#include "runners/conversation/near_limit.h"

#include <gmock/gmock.h>

namespace ez::agents {
namespace {

// The first amount at which the budget is near; -1: none.
std::int64_t near_at(std::initializer_list<std::int64_t> amounts) {
  LimitWatch watch;
  for (const std::int64_t left : amounts) {
    if (watch.near({left}) == Limit::kBudget) return left;
  }
  return -1;
}

TEST(LimitWatch, MoneyIsShortBelowTwoUsualTurns) {
  EXPECT_EQ(near_at({600, 500, 400, 300, 200, 100, 0}), 100);
  EXPECT_EQ(near_at({5}), -1);
}

TEST(LimitWatch, OneDearTurnOrARaisedBudgetHurriesNobody) {
  EXPECT_EQ(near_at({1000, 300, 290, 280}), -1);
  EXPECT_EQ(near_at({1000, 990, 980, 200, 190}), -1);
  EXPECT_EQ(near_at({500, 400, 300, 2000, 1900}), -1);
}

TEST(LimitWatch, TimeIsShortInItsLastFifthOrFiveMinutes) {
  using std::chrono::minutes;
  LimitWatch hour, brief;
  EXPECT_EQ(hour.near({.time = minutes(60)}), std::nullopt);
  EXPECT_EQ(hour.near({.time = minutes(6)}), std::nullopt);
  EXPECT_EQ(hour.near({.time = minutes(4)}), Limit::kTime);
  EXPECT_EQ(brief.near({.deadline = minutes(10)}), std::nullopt);
  EXPECT_EQ(brief.near({.deadline = minutes(3)}), std::nullopt);
  EXPECT_EQ(brief.near({.deadline = minutes(1)}), Limit::kDeadline);
}

}  // namespace
}  // namespace ez::agents
