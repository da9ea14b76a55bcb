#include "base/call_guard.h"

#include <gtest/gtest.h>

namespace ez {
namespace {

struct GuardClock final : Clock {
  std::int64_t ms = 0;
  std::int64_t now_ms() override { return ms; }
  std::int64_t monotonic_us() override { return ms * 1000; }
};

TEST(CallGuard, OpensAndLetsOneProbeThrough) {
  GuardClock clock;
  CallGuard guard({.kind = "forge", .name = "a"}, clock);
  for (int i = 0; i < 5; ++i) guard.begin()->failed("refused");
  EXPECT_EQ(guard.begin().error().message(), "forge a keeps failing: refused");
  clock.ms = 500;
  EXPECT_TRUE(guard.begin().ok()) << "a probe that tells nothing makes room for the next";
  auto probe = guard.begin();
  EXPECT_FALSE(guard.begin().ok());
  EXPECT_TRUE(call_guards().at(0).open);
  probe->succeeded();
  EXPECT_TRUE(guard.begin().ok());
  EXPECT_FALSE(guard.figures().open);
}

TEST(CallGuard, AFloodLeavesPlacesToOthers) {
  CallGuard guard({.max_calls = 8});
  std::vector<CallGuard::Call> calls;
  const auto flood = [&](const char* tenant) {
    while (auto call = guard.begin(tenant)) calls.push_back(std::move(call).value());
    return calls.size();
  };
  EXPECT_EQ(flood("a"), 4U);
  EXPECT_EQ(flood("b"), 6U);
  EXPECT_EQ(flood(""), 8U);
  EXPECT_EQ(guard.begin("c").error().code(), Code::Overloaded);
  calls.clear();
  EXPECT_EQ(flood("a"), 4U);
}

}  // namespace
}  // namespace ez
