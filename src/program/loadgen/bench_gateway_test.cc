#include "loadgen/bench_gateway.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ez::loadgen {
namespace {

using ::testing::HasSubstr;

std::string refusal(std::int64_t answers, std::int64_t unexpected, ProviderCalls calls, Pace pace) {
  LoadResult result;
  result.answers = answers;
  result.unexpected = unexpected;
  const Status checked = check_measurement(result, calls, pace);
  return checked.ok() ? "" : checked.error().message();
}

TEST(GatewayBenchmark, AcceptsOneCallForEachAnswerAtTheIntendedPace) {
  EXPECT_EQ(refusal(9, 0, {0, 9}, Pace::kAtOnce), "");
  EXPECT_EQ(refusal(9, 0, {9, 0}, Pace::kOfModel), "");
}

TEST(GatewayBenchmark, RefusesFiguresOfSomethingElse) {
  EXPECT_THAT(refusal(9, 0, {9, 0}, Pace::kAtOnce), HasSubstr("the provider delayed 9 of 9 answers"));
  EXPECT_THAT(refusal(9, 0, {8, 1}, Pace::kOfModel), HasSubstr("ended 1 streams at once"));
  EXPECT_THAT(refusal(9, 0, {0, 1}, Pace::kAtOnce), HasSubstr("9 answers took 1 calls"));
  EXPECT_THAT(refusal(9, 0, {0, 18}, Pace::kAtOnce), HasSubstr("9 answers took 18 calls"));
  EXPECT_THAT(refusal(9, 2, {0, 9}, Pace::kAtOnce), HasSubstr("2 of 9 answers were incomplete"));
  EXPECT_THAT(refusal(0, 0, {}, Pace::kAtOnce), HasSubstr("no call was answered"));
}

}  // namespace
}  // namespace ez::loadgen
