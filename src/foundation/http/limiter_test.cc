#include "http/limiter.h"

#include <gtest/gtest.h>

namespace ez::http {
namespace {

struct LimiterTest : ::testing::Test, Clock {
  std::int64_t now_ms() override { return now_us / 1000; }
  std::int64_t monotonic_us() override { return now_us; }
  int admitted_of_100(const std::string& id, const std::string& address = "203.0.113.1") {
    int admitted = 0;
    for (int i = 0; i < 100; ++i)
      admitted +=
          (id.empty() ? limiter.admit_stranger(address, true) : limiter.admit_principal(id, address)).ok();
    return admitted;
  }
  std::int64_t now_us = 0;
  Limiter limiter{{10, 2, 1}, *this};
};

TEST_F(LimiterTest, EachCallerHasABurstAndThenItsRate) {
  EXPECT_EQ(admitted_of_100(""), 10);
  EXPECT_EQ(admitted_of_100("user:ada"), 50);
  EXPECT_EQ(admitted_of_100("user:ada", "203.0.113.2"), 0);
  EXPECT_EQ(admitted_of_100("user:bob"), 50);
  now_us += 1'000'000;
  EXPECT_EQ(admitted_of_100("user:ada"), 10);
  EXPECT_EQ(admitted_of_100("user:ada", "127.0.0.1"), 100);
  EXPECT_EQ(admitted_of_100("token:local"), 100);
}

TEST_F(LimiterTest, ANetworkOfIpv6IsOneAddress) {
  EXPECT_EQ(admitted_of_100("", "2001:db8::1") + admitted_of_100("", "2001:db8::2"), 10);
  EXPECT_TRUE(limiter.connect("2001:db8::1"));
  EXPECT_FALSE(limiter.connect("2001:db8::2"));
  EXPECT_TRUE(limiter.connect("2001:db8:0:1::1"));
}

TEST_F(LimiterTest, AFullTableRefusesNobody) {
  for (std::size_t i = 0; i < Limiter::kMaxCallers + 10; ++i)
    ASSERT_TRUE(limiter.admit_principal(std::to_string(i), "").ok());
}

}  // namespace
}  // namespace ez::http
