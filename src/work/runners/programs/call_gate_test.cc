#include "runners/programs/call_gate.h"

#include <gtest/gtest.h>

#include <future>
#include <thread>

#include "runners/programs/input_bound.h"

namespace ez::agents {
namespace {

using namespace std::chrono_literals;

class CallGateTest : public testing::Test {
 protected:
  std::future<bool> held_request(std::size_t bytes = 300) {
    auto admitted = std::async(std::launch::async, [=, this] { return connection_->admit(bytes); });
    while (!gate_.held_since()) std::this_thread::yield();
    return admitted;
  }
  void pass(std::future<bool> admitted, std::int64_t tokens) {
    gate_.note_reserved(gate_.unreserved().value().id, tokens);
    gate_.note_counted(CallGate::Clock::now());
    gate_.admit(0ms);
    EXPECT_TRUE(admitted.get());
  }
  [[nodiscard]] std::int64_t running_in(CallGate::Clock::duration time) const {
    return gate_.running(CallGate::Clock::now() + time).calls;
  }

  CallGate gate_;
  Wake stop_;
  std::unique_ptr<environments::RequestWatch> connection_ = gate_.watch(stop_.descriptor(), 1min);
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

TEST_F(CallGateTest, TheWaitIsBounded) { EXPECT_FALSE(gate_.watch(stop_.descriptor(), 1ms)->admit(300)); }

TEST_F(CallGateTest, ACallWaitsForItsReservationAndHoldsItUntilItsAnswerHasEnded) {
  auto admitted = held_request(kLeastCallBytes);
  gate_.note_counted(CallGate::Clock::now());
  gate_.admit(0ms);
  EXPECT_TRUE(gate_.held_since());
  EXPECT_EQ(running_in(0s), 0);
  pass(std::move(admitted), 7);
  EXPECT_EQ(gate_.running(CallGate::Clock::now() + 1h).input_tokens, 7);
  connection_->note_answer();
  EXPECT_EQ(running_in(kAnswerEndsAfter), 0);
}

TEST_F(CallGateTest, TheNextRequestOfAConnectionIsACallAndEndsTheLastOne) {
  pass(held_request(kLeastCallBytes), 7);
  connection_->note_answer();
  pass(held_request(300), 8);
  EXPECT_EQ(running_in(kSessionFlush), 1);
  connection_.reset();
  EXPECT_EQ(running_in(kSessionFlush), 0);
}

TEST_F(CallGateTest, CallsOnSeveralConnectionsAreEachReserved) {
  pass(held_request(kLeastCallBytes), 7);
  const auto first = std::exchange(connection_, gate_.watch(stop_.descriptor(), 1min));
  pass(held_request(kLeastCallBytes), 9);
  EXPECT_EQ(running_in(1h), 2);
}

TEST(InputBoundTest, OnlyWhatIsNewCountsByItsBytes) {
  InputBound bound;
  EXPECT_EQ(bound.of(80'000), 80'000);
  bound.note_call(80'000, 20'000);
  EXPECT_EQ(bound.of(83'000), 23'000);
  EXPECT_EQ(bound.of(500), 20'000);
  bound.note_call(10'000, 2'500);  // a subagent's
  EXPECT_EQ(bound.of(83'000), 23'000);
}

}  // namespace
}  // namespace ez::agents
