#include "runners/programs/call_gate.h"

#include <gtest/gtest.h>

#include <future>
#include <thread>

namespace ez::agents {
namespace {

using namespace std::chrono_literals;

class CallGateTest : public testing::Test {
 protected:
  std::future<bool> held_request() {
    auto admitted = std::async(std::launch::async, [this] { return gate_.wait(stop_.descriptor(), 1min); });
    while (!gate_.is_used()) std::this_thread::yield();
    return admitted;
  }

  CallGate gate_;
  Wake stop_;
};

TEST_F(CallGateTest, ARequestWaitsForACountThatBeganAfterIt) {
  gate_.note_counted(CallGate::Clock::now() - 1ms);
  auto admitted = held_request();
  EXPECT_FALSE(gate_.has_held(0ms));
  gate_.admit(0ms);
  gate_.note_counted(CallGate::Clock::now());
  EXPECT_TRUE(gate_.has_held(0ms));
  gate_.admit(0ms);
  EXPECT_FALSE(gate_.has_held(0ms));
  EXPECT_TRUE(admitted.get());
}

TEST_F(CallGateTest, ARequestThatHasNotWaitedLongEnoughStaysUntilTheProxyEnds) {
  auto admitted = held_request();
  gate_.note_counted(CallGate::Clock::now() + 1h);
  EXPECT_TRUE(gate_.has_held(1h));
  EXPECT_FALSE(gate_.has_held(2h));
  gate_.admit(2h);
  stop_.notify();
  EXPECT_FALSE(admitted.get());
  EXPECT_FALSE(gate_.has_held(0ms));
}

TEST_F(CallGateTest, TheWaitIsBounded) { EXPECT_FALSE(gate_.wait(stop_.descriptor(), 1ms)); }

}  // namespace
}  // namespace ez::agents
