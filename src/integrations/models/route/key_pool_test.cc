#include "models/route/key_pool.h"

#include <gtest/gtest.h>

namespace ez::models {
namespace {

constexpr std::int64_t kNow = 1'000'000;

class KeyPoolTest : public ::testing::Test {
 protected:
  KeyPoolTest() {
    provider.name = "p";
    provider.keys = {{"p-1", "a"}, {"p-2", "b"}};
    provider.max_calls = 2;
    pool = std::make_unique<KeyPool>(provider);
  }
  KeyPool::Choice take(std::int64_t now = kNow, std::int64_t tokens = 10, const char* model = "m") {
    return pool->take(now, model, tokens, std::vector<bool>(2, false));
  }
  static ProviderError error(ErrorKind kind, std::optional<std::int64_t> retry_after_ms = std::nullopt) {
    ProviderError out;
    out.kind = kind;
    out.retry_after_ms = retry_after_ms;
    return out;
  }
  Provider provider;
  std::unique_ptr<KeyPool> pool;
};

TEST_F(KeyPoolTest, CallsSpreadOverKeysUpToTheirBound) {
  EXPECT_EQ(take().key, 0U);
  EXPECT_EQ(take().key, 1U);
  EXPECT_EQ(take().key, 0U);
  EXPECT_EQ(take().key, 1U);
  const KeyPool::Choice full = take();
  EXPECT_FALSE(full.key);
  EXPECT_GT(full.wait_ms, 0);
  pool->release(1);
  EXPECT_EQ(take().key, 1U);
}

TEST_F(KeyPoolTest, AfterARateLimitCallsGoOneByOne) {
  for (const std::size_t key : {0U, 1U}) pool->failed(key, "m", error(ErrorKind::kRateLimit, 1'000), kNow);
  EXPECT_EQ(take(kNow + 1'000).key, 0U);
  EXPECT_EQ(take(kNow + 1'000).key, 1U);
  const KeyPool::Choice third = take(kNow + 1'000);
  EXPECT_FALSE(third.key);
  EXPECT_TRUE(take(kNow + 1'000 + third.wait_ms).key);
}

TEST_F(KeyPoolTest, ALimitedModelServesOnlyWhileCallsGetThrough) {
  pool->succeeded(1, "m", {}, kNow);
  pool->failed(1, "m", error(ErrorKind::kRateLimit, 1'000), kNow + 5);
  EXPECT_TRUE(pool->has_served("m", kNow));
  EXPECT_FALSE(pool->has_served("other", kNow));
  EXPECT_FALSE(pool->has_served("m", kNow + 1));
  ASSERT_TRUE(take(kNow + 5).key);
  EXPECT_TRUE(pool->has_served("m", kNow + 1));
}

TEST_F(KeyPoolTest, AFloodLeavesFreedPlacesToTenantsWhoWait) {
  const auto gets = [&](const char* tenant, std::int64_t now = kNow) {
    return pool->take(now, "m", 10, std::vector<bool>(2, false), tenant).key.has_value();
  };
  for (int i = 0; i < 4; ++i) ASSERT_TRUE(gets("flood"));
  EXPECT_FALSE(gets("quiet"));
  pool->release(0, "flood");
  EXPECT_FALSE(gets("flood"));
  EXPECT_TRUE(gets("quiet"));
  EXPECT_FALSE(gets("gone"));
  pool->release(1, "flood");
  EXPECT_TRUE(gets("flood", kNow + 1'000));
}

TEST_F(KeyPoolTest, AKeyRestsAsLongAsItIsTold) {
  EXPECT_EQ(take().key, 0U);
  pool->failed(0, "m", error(ErrorKind::kRateLimit, 5'000), kNow);
  pool->release(0);
  EXPECT_EQ(take().key, 1U);
  EXPECT_EQ(take(kNow + 4'999).key, 1U);
  EXPECT_EQ(take(kNow + 5'000).key, 0U);
}

TEST_F(KeyPoolTest, WithoutATimeItRestsLongerEachTime) {
  pool->failed(0, "m", error(ErrorKind::kRateLimit), kNow);
  pool->failed(1, "m", error(ErrorKind::kRateLimit), kNow);
  EXPECT_EQ(take().wait_ms, 1'000);
  pool->failed(0, "m", error(ErrorKind::kRateLimit), kNow + 1'000);
  pool->failed(1, "m", error(ErrorKind::kRateLimit), kNow + 1'000);
  EXPECT_EQ(take(kNow + 1'000).wait_ms, 2'000);
}

TEST_F(KeyPoolTest, LimitsAreLearntFromAnswers) {
  RateLimits limits;
  limits.requests = {10, 1, kNow + 8'000};
  limits.input_tokens = {1'000, 50, kNow + 3'000};
  pool->succeeded(0, "m", limits, kNow);
  pool->failed(1, "m", error(ErrorKind::kAuthentication), kNow);
  EXPECT_EQ(take(kNow, 525).wait_ms, 1'500) << "half of what is missing has to refill";
  EXPECT_EQ(take(kNow, 5'000).key, 0U) << "what never fits is the provider's to refuse";
  EXPECT_EQ(take(kNow, 10).wait_ms, 3'000) << "that call took all tokens";
  EXPECT_EQ(take(kNow + 3'000, 10).key, 0U);
}

TEST_F(KeyPoolTest, RetryAfterCountsAndNotTheReset) {
  ProviderError limited = error(ErrorKind::kRateLimit, 1'000);
  limited.limits.input_tokens = {100'000, 0, kNow + 60'000};
  for (const std::size_t key : {0U, 1U}) pool->failed(key, "m", limited, kNow);
  EXPECT_EQ(take(kNow, 90'000).wait_ms, 1'000);
  EXPECT_TRUE(take(kNow + 1'000, 90'000).key);
}

TEST_F(KeyPoolTest, AConversationKeepsItsKeyUntilThatIsLimited) {
  const auto with_cache_at = [&](std::size_t key) {
    return pool->take(kNow, "m", 10, std::vector<bool>(2, false), {}, key).key;
  };
  for (const std::size_t key : {0U, 1U}) {
    EXPECT_EQ(with_cache_at(key), key);
    EXPECT_EQ(with_cache_at(key), key) << "although the other one is idle";
    pool->release(key);
    pool->release(key);
  }
  pool->failed(1, "m", error(ErrorKind::kRateLimit, 30'000), kNow);
  EXPECT_EQ(with_cache_at(1), 0U);
}

TEST_F(KeyPoolTest, LimitsAreThoseOfAKeyAndAModel) {
  for (const std::size_t key : {0U, 1U}) pool->failed(key, "m", error(ErrorKind::kRateLimit, 30'000), kNow);
  EXPECT_EQ(take().wait_ms, 30'000);
  EXPECT_TRUE(take(kNow, 10, "other").key);
  EXPECT_TRUE(take(kNow, 10, "other").key);
  RateLimits none_left;
  none_left.requests = {50, 0, kNow + 5'000};
  for (const std::size_t key : {0U, 1U}) pool->succeeded(key, "third", none_left, kNow);
  EXPECT_EQ(take(kNow, 10, "third").wait_ms, 100);
  EXPECT_TRUE(take(kNow, 10, "fourth").key);
  const KeyPool::Figures figures = pool->figures(kNow).at(0);
  EXPECT_FALSE(figures.resting);
  ASSERT_EQ(figures.models.size(), 4U);
  EXPECT_EQ(figures.models.at(1).model, "m");
  EXPECT_EQ(figures.models.at(1).rest.until_ms, kNow + 30'000);
}

TEST_F(KeyPoolTest, AKeyWithoutMoneyRestsForAllModelsUnlessOneIsNamed) {
  ProviderError poor = error(ErrorKind::kQuota);
  poor.message = "You have reached your specified API usage limits.";
  pool->failed(0, "m", poor, kNow);
  EXPECT_EQ(take(kNow, 10, "other").key, 1U);
  poor.message = "free requests of this day, limit: 20, model: m-flash";
  pool->failed(1, "m-flash", poor, kNow);
  EXPECT_EQ(take(kNow, 10, "other").key, 1U);
  pool->release(1);
  EXPECT_EQ(take(kNow, 10, "m").key, 1U) << "m-flash is another one";
  const KeyPool::Choice none = take(kNow, 10, "m-flash");
  EXPECT_FALSE(none.key);
  ASSERT_TRUE(none.because);
  EXPECT_EQ(none.because->kind, ErrorKind::kQuota);
}

TEST_F(KeyPoolTest, ManyModelsAreForgottenInTheirOrder) {
  for (int i = 0; i < 1'000; ++i) pool->succeeded(0, "m" + std::to_string(i), {}, kNow + i);
  const KeyPool::Figures figures = pool->figures(kNow).at(0);
  EXPECT_EQ(figures.models.size(), KeyPool::kMaxModels);
  EXPECT_EQ(figures.models.front().model, "m936");
}

TEST_F(KeyPoolTest, AProviderThatKeepsFailingGetsAPauseAndOneProbe) {
  for (int i = 0; i < 5; ++i) pool->failed(0, "m", error(ErrorKind::kServer), kNow);
  EXPECT_TRUE(pool->provider_open(kNow));
  EXPECT_FALSE(take().key);
  const std::int64_t later = kNow + BreakerRules().first_open_ms;
  const KeyPool::Choice probe = take(later);
  ASSERT_TRUE(probe.key);
  EXPECT_FALSE(take(later).key) << "one call tries whether it is back";
  pool->failed(*probe.key, "m", error(ErrorKind::kServer), later);
  EXPECT_TRUE(pool->provider_open(later + BreakerRules().first_open_ms)) << "twice as long";
  const KeyPool::Choice again = take(later + 2 * BreakerRules().first_open_ms);
  ASSERT_TRUE(again.key);
  pool->succeeded(*again.key, "m", {}, later);
  EXPECT_TRUE(take(later + 2 * BreakerRules().first_open_ms).key);
}

TEST_F(KeyPoolTest, ABadRequestSaysNothingAboutTheProvider) {
  for (int i = 0; i < 20; ++i) pool->failed(0, "m", error(ErrorKind::kInvalidRequest), kNow);
  EXPECT_TRUE(take().key);
}

}  // namespace
}  // namespace ez::models
