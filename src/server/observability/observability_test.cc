#include <gtest/gtest.h>
#include "base/random.h"
#include "observability/alerts/detector.h"
#include "observability/alerts/rules.h"
#include "observability/export/otlp_reader.h"
#include "observability/traces/tracer.h"

namespace ez::observability {
namespace {

TEST(TraceparentTest, TakesWhatTheStandardAllowsAndNothingElse) {
  const std::string good = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
  EXPECT_EQ(traceparent_text(parse_traceparent(good).value()), good);
  EXPECT_EQ(traceparent_text(parse_traceparent("cc" + good.substr(2) + "-more").value()), good);
  const std::pair<std::size_t, std::string> changes[] = {
      {0, "ff"}, {3, "4BF"}, {35, "_"}, {55, "-more"}, {3, std::string(32, '0')}, {36, std::string(16, '0')}};
  for (const auto& [at, text] : changes)
    EXPECT_FALSE(parse_traceparent(std::string(good).replace(at, text.size(), text))) << text;
}

TEST(SamplingTest, TakesItsShareEvenOfIdsThatAreNotRandom) {
  int taken = 0;
  for (std::uint64_t id = 1; id <= 20'000; ++id) {
    taken += is_sampled({0, id}, 0.1) ? 1 : 0;
    ASSERT_TRUE(is_sampled({0, id}, 1) && !is_sampled({0, id}, 0));
  }
  EXPECT_NEAR(taken, 2'000, 150);
}

TEST(OtlpTest, ReadsWhatItWritesAndRefusesEveryBeginningOfIt) {
  const Span span{7,
                  9,
                  std::string(300, 'n'),
                  SpanKind::kClient,
                  false,
                  1,
                  2,
                  "BAD",
                  {{"a", -5}, {"b", 0.5}, {"c", true}, {"d", "\"x"}}};
  const SpanOfTrace spans[] = {{{1, 2}, &span}};
  for (const Encoding encoding : {Encoding::kProtobuf, Encoding::kJson}) {
    const std::string bytes = otlp_traces(encoding, {}, spans);
    const std::vector<Span> read = read_otlp_spans(encoding, bytes).value();
    const SpanOfTrace again[] = {{{1, 2}, &read.at(0)}};
    EXPECT_EQ(otlp_traces(encoding, {}, again), bytes);
    for (std::size_t at = 1; at < bytes.size(); ++at) {
      EXPECT_FALSE(read_otlp_spans(encoding, bytes.substr(0, at)).ok()) << at;
      const auto damaged = read_otlp_spans(encoding, std::string(bytes).replace(at, 1, "\xff"));
      EXPECT_TRUE(!damaged.ok() || damaged->size() <= 1) << at;
    }
  }
}

// After 1,000 seconds in which n{x="a"} rose by one a second, and n{x="b"} by three.
std::vector<double> values_of_query(std::string_view text) {
  const Query query = parse_query(text).value();
  MetricHistory history;
  history.watch(query);
  for (int second = 1; second <= 1'000; ++second) {
    const telemetry::FamilySnapshot family{
        "n", "", "counter", {}, {{{{"x", "a"}}, 1.0 * second, {}, {}}, {{{"x", "b"}}, 3.0 * second, {}, {}}}};
    history.record({&family, 1}, second * 1000);
  }
  std::vector<double> values;
  for (const auto& [labels, value] : history.evaluate(query)) values.push_back(value);
  return values;
}

TEST(QueryTest, Evaluates) {
  const std::pair<const char*, std::vector<double>> cases[] = {{"n{x!=\"a\"}", {3'000}},
                                                               {"2000 > n", {1'000}},
                                                               {"1 + 2 * rate(n[1m]) - -1", {4, 8}},
                                                               {"increase(n[15m])", {900, 2'700}},
                                                               {"sum(n) / count(n) == avg(n)", {2'000}},
                                                               {"max(n) by (x) >= 3000", {3'000}},
                                                               {"n unless n <= 1000", {3'000}},
                                                               {"min(n) or n and orders", {1'000}},
                                                               {"n / sum(n)", {}}};
  for (const auto& [text, values] : cases) EXPECT_EQ(values_of_query(text), values) << text;
}

TEST(QueryTest, RefusesWhatItDoesNotKnow) {
  for (const char* text :
       {"", "1", "n >", "n[5m]", "rate(n)", "rate(n[2d])", "abs(n)", "n{x=~\"a\"}", "n{x=\"a", "n and 1",
        "n offset 5m", "n > bool 1", "n / on (x) n", "sum without (x) (n)"})
    EXPECT_FALSE(parse_query(text).ok()) << text;
  EXPECT_FALSE(parse_query(std::string(900, '(') + "n" + std::string(900, ')')).ok());
  EXPECT_FALSE(fill_template("{{ range .Alerts }}", {}, 0));
}

TEST(DetectorTest, WhatIsUsualByDayIsUnusualByNightAlsoAfterASpike) {
  Detector detector;
  SeededRandom noise(1);
  std::vector<int> marked;
  constexpr int kSpike = 9 * 288 + 150, kBusyNight = 10 * 288 + 30;
  for (int step = 0; step < 12 * 288; ++step) {
    const bool busy = (step % 288 >= 108 && step % 288 < 204) || step == kBusyNight;
    const double value = (step == kSpike ? 1e6 : busy ? 100 : 10) + static_cast<double>(noise.below(5));
    if (detector.take(step * 300'000LL, value).unusual && step > 4 * 288) marked.push_back(step);
  }
  EXPECT_EQ(marked, (std::vector<int>{kSpike, kBusyNight}));
}

}  // namespace

}  // namespace ez::observability
