#include "models/gateway/reachability.h"

#include <gtest/gtest.h>

namespace ez::models {
namespace {

TEST(Reachability, CallsThatAreLostTogetherNeedOneFreeProbeAndOneTrial) {
  Reachability known;
  known.lost("a", 10, 100);
  known.lost("a", 20, 101);
  known.served("a", 30);
  EXPECT_EQ(known.ask("b", 102).wait_ms, 0);
  EXPECT_EQ(known.ask("a", 102).probe, Reachability::Probe::kFree);
  EXPECT_EQ(known.ask("a", 103).probe, Reachability::Probe::kNone);
  EXPECT_GT(known.ask("a", 103).wait_ms, 0);
  known.probed("a", true, 110);
  EXPECT_EQ(known.ask("a", 111).wait_ms, 0);
  known.sent("a", 111);
  EXPECT_GT(known.ask("a", 112).wait_ms, 0);
  known.heard("a", 111);
  EXPECT_EQ(known.ask("a", 113).wait_ms, 0);
  known.served("a", 111);
  known.lost("a", 200, 210);
  EXPECT_EQ(known.ask("a", 211).probe, Reachability::Probe::kFree);
}

// The calls that are lost and the small probes that are sent, when a call is wanted every second.
std::pair<int, int> day_of_losses(bool answers_free, bool answers_small) {
  Reachability known;
  int lost = 0, small = 0;
  for (std::int64_t now_ms = 0; now_ms < 86'400'000; now_ms += 1'000) {
    const Reachability::Turn turn = known.ask("a", now_ms);
    if (turn.probe == Reachability::Probe::kFree) known.probed("a", answers_free, now_ms);
    if (turn.probe == Reachability::Probe::kSmall) {
      ++small;
      known.probed("a", answers_small, now_ms);
    }
    if (turn.wait_ms > 0) continue;
    ++lost;
    known.lost("a", now_ms, now_ms + 1);
  }
  return {lost, small};
}

TEST(Reachability, ADayOfLossesCostsFewCalls) {
  EXPECT_EQ(day_of_losses(false, false), std::pair(1, 0));
  EXPECT_EQ(day_of_losses(true, false).first, 2);
  EXPECT_LT(day_of_losses(true, false).second, 330);
  EXPECT_LT(day_of_losses(true, true).first, 105);
}

}  // namespace
}  // namespace ez::models
