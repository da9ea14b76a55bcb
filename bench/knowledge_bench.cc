// knowledge_bench [TASKS] [vectors]: the knowledge graph with that many made-up tasks (100,000) in one
// repository: the search among vectors, then learning, loading and briefings on the embedded store. With
// `vectors`, the first only.
#include <algorithm>
#include <cmath>
#include <cstdio>
#include <random>

#include "base/clock.h"
#include "knowledge/graph.h"
#include "knowledge/store/sqlite_store.h"
#include "storage/test_support.h"

namespace ez::knowledge {
namespace {

constexpr std::size_t kQueries = 300;
std::mt19937_64 dice(1);

double uniform() { return static_cast<double>(dice() >> 11) * 0x1p-53; }

double milliseconds_of(const std::function<void()>& work) {
  const std::int64_t began = system_clock().monotonic_us();
  work();
  return static_cast<double>(system_clock().monotonic_us() - began) / 1000;
}

void print_times(const char* what, std::vector<double> times) {
  std::sort(times.begin(), times.end());
  std::printf("%s: p50 %.2f ms, p99 %.2f ms\n", what, times[times.size() / 2],
              times[times.size() * 99 / 100]);
}

// 384 dimensions without clusters: a common offset, and a variance that falls as 1/rank, as that of texts
// does.
std::string made_up_vector() {
  std::vector<float> values(384);
  for (std::size_t i = 0; i < values.size(); ++i)
    values[i] = static_cast<float>(0.02 + (uniform() - uniform()) / std::sqrt(static_cast<double>(i + 10)));
  return quantized(values);
}

void measure_vectors(std::size_t count) {
  constexpr std::size_t kCheckedQueries = 50;
  VectorIndex index;
  std::vector<std::string> all;
  for (std::size_t i = 0; i < count; ++i) index.add(std::to_string(i), all.emplace_back(made_up_vector()));
  std::vector<double> times;
  double right = 0;
  for (std::size_t i = 0; i < kQueries; ++i) {
    const std::string query = made_up_vector();
    std::vector<Hit> found, exact;
    times.push_back(milliseconds_of([&] { found = index.nearest(query, 10); }));
    if (i >= kCheckedQueries) continue;
    for (const std::string& vector : all) offer_hit(exact, 10, "", cosine(query, vector));
    for (const Hit& hit : found) right += hit.score >= exact.back().score ? 1 : 0;
  }
  print_times("search among vectors", times);
  std::printf("recall@10: %.3f\n", right / (10 * kCheckedQueries));
}

// By Zipf's law, from 50,000 words without the 50 commonest.
std::string made_up_words(int count) {
  std::string text;
  while (count-- > 0) text += "w" + std::to_string(std::lround(50 * std::pow(1000, uniform()))) + " ";
  return text;
}

std::string made_up_text() {
  const std::string title = made_up_words(8);
  return title + "\n" + made_up_words(72);
}

TaskFacts made_up_task(std::size_t number) {
  TaskFacts facts;
  facts.name_space = "default";
  facts.repository = "/repo";
  facts.run = "r" + std::to_string(number);
  facts.key = "fix";
  facts.text = made_up_text();
  facts.state = "succeeded";
  facts.at_ms = static_cast<std::int64_t>(number);
  facts.files.push_back({"src/" + made_up_words(1), 3, 1, {made_up_words(1)}});
  if (number % 100 == 0)
    facts.attempts.push_back(
        {1, 0, AttemptFacts::kRefused, "agent", "VERIFY_FAILED", made_up_words(9), {}, {made_up_words(20)}});
  facts.attempts.push_back({2, 0, AttemptFacts::kSolved, "agent", "", "", {}, {}});
  return facts;
}

void measure_graph(std::size_t count) {
  const storage::TemporaryFolder folder;
  Graph graph(sqlite_store(folder / "knowledge.db"), std::string(kTermsModel));
  const auto load = [&graph] { EZ_CHECK(graph.load().ok(), "the store cannot be read"); };
  load();
  double learning = 0;
  for (std::size_t number = 0; number < count;) {
    std::vector<TaskFacts> batch;
    while (batch.size() < 1'000 && number < count) batch.push_back(made_up_task(number++));
    learning += milliseconds_of([&] { EZ_CHECK(graph.learn(batch).ok(), "the store cannot be written"); });
  }
  std::printf("learning, without SIMILAR_TO: %.2f ms a task\n", learning / static_cast<double>(count));
  std::printf("loading: %.0f ms\n", milliseconds_of(load));
  std::vector<double> times;
  std::size_t given = 0;
  for (std::size_t i = 0; i < kQueries; ++i) {
    const Search search{Search::kBriefing, "default", "/repo", made_up_text()};
    times.push_back(
        milliseconds_of([&] { given += write_briefing(*graph.find(search), 1'500).given.size(); }));
  }
  print_times("briefing, with its search by words", times);
  std::printf("items in a briefing: %zu\n", given / kQueries);
}

}  // namespace
}  // namespace ez::knowledge

int main(int argc, char** argv) {
  const std::size_t count = argc > 1 ? std::max(10UL, std::strtoul(argv[1], nullptr, 10)) : 100'000;
  ez::knowledge::measure_vectors(count);
  if (argc < 3) ez::knowledge::measure_graph(count);
}
