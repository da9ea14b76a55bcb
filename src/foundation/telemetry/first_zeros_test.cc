#include "telemetry/first_zeros.h"

#include <gmock/gmock.h>

#include "telemetry/metrics.h"

namespace ez::telemetry {
namespace {

using ::testing::HasSubstr;

struct FirstZerosTest : ::testing::Test {
  std::string scrape(const std::string& scraper, std::int64_t at_ms = 0) {
    return zeros.apply(registry.expose(), scraper, at_ms);
  }
  void count(std::string_view label) {
    registry.counters("ez_n_total", "N.", {"w"}).with({label}).increment(3);
  }
  Registry registry;
  FirstZeros zeros;
};

TEST_F(FirstZerosTest, CountersAndHistogramsBeginAtZeroAndGaugesDoNot) {
  count("a \" b\\");
  registry.gauge("ez_g", "G.").set(7);
  registry.histogram("ez_h", "H.", {1}).observe(0.5);
  const std::string first = scrape("one");
  EXPECT_THAT(first, HasSubstr("ez_n_total{w=\"a \\\" b\\\\\"} 0\n"));
  EXPECT_THAT(first, HasSubstr("ez_h_bucket{le=\"+Inf\"} 0\nez_h_sum 0\nez_h_count 0\n"));
  EXPECT_THAT(first, HasSubstr("ez_g 7\n"));
  EXPECT_EQ(scrape("one"), registry.expose());
}

TEST_F(FirstZerosTest, EveryScraperSeesTheZeroAndNoneSeesAReset) {
  (void)scrape("one");
  (void)scrape("two");
  count("a");
  for (const char* scraper : {"one", "one", "two"}) EXPECT_THAT(scrape(scraper), HasSubstr("} 0\n"));
  for (const char* scraper : {"one", "moved", "two"}) EXPECT_THAT(scrape(scraper), HasSubstr("} 3\n"));
}

TEST_F(FirstZerosTest, AScraperThatIsGoneHoldsNothingBack) {
  (void)scrape("gone");
  count("a");
  EXPECT_THAT(scrape("one", 100'000), HasSubstr("} 0\n"));
  EXPECT_THAT(scrape("one", 115'000), HasSubstr("} 3\n"));
}

TEST_F(FirstZerosTest, TheFirstScrapeOfAnOldServerShowsNoIncrease) {
  count("a");
  EXPECT_EQ(scrape("one", 86'400'000), registry.expose());
}

}  // namespace
}  // namespace ez::telemetry
