#include "engine/leader_clock.h"

#include <gtest/gtest.h>

namespace ez::engine {
namespace {

struct Machine {
  LeaderClock clock;
  std::int64_t wall_ms = 10'000'000;
  std::int64_t steady_ms = 500;
  LeaderClock::Reading pass(std::int64_t ms) {
    wall_ms += ms;
    steady_ms += ms;
    return clock.read(wall_ms, steady_ms * 1'000);
  }
};

TEST(LeaderClock, FollowsTheWallClockAndTellsOfSleep) {
  Machine machine;
  EXPECT_EQ(machine.pass(0).slept_ms, 0);  // the first state of all
  EXPECT_EQ(machine.pass(1'000).now_ms, 10'001'000);
  machine.wall_ms += 700;  // drift
  EXPECT_EQ(machine.pass(1'000).slept_ms, 0);
  machine.wall_ms += 3'600'000;
  const LeaderClock::Reading woke = machine.pass(1'000);
  EXPECT_EQ(woke.slept_ms, 3'600'000);
  EXPECT_EQ(woke.now_ms, machine.wall_ms);
  EXPECT_EQ(woke.ahead_ms, 0);
}

TEST(LeaderClock, GoesOnWhenTheClockIsSetBackAndMeetsItAgain) {
  Machine machine;
  std::int64_t last = machine.pass(0).now_ms;
  machine.wall_ms -= 3'600'000;
  for (int i = 0; i < 100; ++i) {
    const LeaderClock::Reading at = machine.pass(1'000);
    EXPECT_GE(at.now_ms, last + 870);
    EXPECT_LE(at.now_ms, last + 1'000);
    EXPECT_EQ(at.now_ms - at.ahead_ms, machine.wall_ms);
    last = at.now_ms;
  }
  for (int i = 0; i < 8 * 3'600; ++i) last = machine.pass(1'000).now_ms;
  EXPECT_EQ(last, machine.wall_ms);
  // Set forward again while it is ahead: nobody slept.
  machine.wall_ms -= 60'000;
  (void)machine.pass(1'000);
  machine.wall_ms += 59'000;
  EXPECT_EQ(machine.pass(1'000).slept_ms, 0);
}

TEST(LeaderClock, BeginsWhereTheStateIs) {
  Machine machine;
  machine.clock.begin(machine.wall_ms - 50'000);  // nobody led for 50 s
  EXPECT_EQ(machine.pass(0).slept_ms, 50'000);
  machine.clock.begin(machine.wall_ms + 50'000);
  const LeaderClock::Reading at = machine.pass(0);
  EXPECT_EQ(at.now_ms, machine.wall_ms + 50'000);
  EXPECT_EQ(at.ahead_ms, 50'000);
}

}  // namespace
}  // namespace ez::engine
