#include "forge/cache.h"

#include <gtest/gtest.h>

namespace ez::forge {
namespace {

struct CacheClock final : Clock {
  std::int64_t now_ms() override { return ms; }
  std::int64_t monotonic_us() override { return ms * 1000; }
  std::int64_t ms = 0;
};

TEST(ForgeCache, DropsWhatWasUsedLeastRecently) {
  constexpr std::chrono::hours kLong(1);
  Cache cache(25'000);
  cache.put("polled", 1, kLong, 10'000);
  for (int version = 0; version < 10; ++version) cache.put("changing", version, kLong, 10'000);
  EXPECT_TRUE(cache.get("polled").is_int());
  cache.put("new", 2, kLong, 10'000);
  EXPECT_TRUE(cache.get("polled").is_int());
  EXPECT_TRUE(cache.get("changing").is_null());
}

TEST(ForgeCache, AnAgeGrowsUntilNobodyAsksForALifetime) {
  constexpr std::chrono::milliseconds kLifetime(100);
  CacheClock clock;
  Cache cache(1'000, clock);
  for (const int expected : {0, 60, 120}) {
    EXPECT_EQ(cache.age("refusal", kLifetime).count(), expected);
    clock.ms += 60;
  }
  clock.ms += 40;
  EXPECT_EQ(cache.age("refusal", kLifetime).count(), 0);
}

}  // namespace
}  // namespace ez::forge
