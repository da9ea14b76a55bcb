// retrieval_bench < ISSUES: how often one of five earlier tasks touched a file that the fix of an issue
// touches. A line has `repo`, `instance_id`, `problem_statement` and `patch`, as in SWE-bench. The number
// that ends the id gives the order. Each issue asks with its text alone, and is learned afterwards.
#include <algorithm>
#include <cmath>
#include <cstdio>
#include <iostream>

#include "base/json.h"
#include "knowledge/graph.h"
#include "knowledge/store/sqlite_store.h"
#include "knowledge/text.h"
#include "patch_symbols.h"
#include "storage/test_support.h"

namespace ez::knowledge {
namespace {

TaskFacts task_of_issue(const Value& issue) {
  TaskFacts facts;
  facts.repository = issue.string_or("repo", "");
  facts.run = issue.string_or("instance_id", "");
  facts.at_ms = std::atol(facts.run.c_str() + (facts.run.rfind('-') + 1));
  facts.text = clean_text(issue.string_or("problem_statement", ""), kMaxTaskTextBytes);
  facts.state = "succeeded";
  facts.attempts.push_back({1, 0, AttemptFacts::kSolved, "person", "", "", {}, {}});
  constexpr std::string_view kHead = "\n+++ b/";
  const std::string_view patch = issue.string_or("patch", "");
  for (std::size_t at = patch.find(kHead); at != std::string_view::npos; at = patch.find(kHead, at)) {
    at += kHead.size();
    const std::string_view part = patch.substr(at, patch.find("\ndiff --git", at) - at);
    FileFacts file{std::string(part.substr(0, part.find('\n'))), 0, 0, bench::symbols_in_patch(part)};
    for (std::size_t i = 1; i < part.size(); ++i) {
      if (part[i - 1] == '\n' && (part[i] == '+' || part[i] == '-'))
        ++(part[i] == '+' ? file.added : file.removed);
    }
    facts.files.push_back(std::move(file));
  }
  return facts;
}

// Over the texts alone, with the product's words; k1 = 1.2, b = 0.75.
class Bm25 {
 public:
  void add(const TaskFacts& task) {
    for (const std::string& word : words_of(task.text)) {
      ++counts_[word][task.id()];
      ++lengths_[task.id()];
      ++words_;
    }
  }
  std::vector<Hit> best(const std::string& text) {
    const auto tasks = static_cast<double>(lengths_.size());
    std::map<std::string, double> scores;
    for (const std::string& word : words_of(text)) {
      const auto having = static_cast<double>(counts_[word].size());
      const double rarity = std::log(1 + (tasks - having + 0.5) / (having + 0.5));
      for (const auto& [id, count] : counts_[word])
        scores[id] += rarity * count * 2.2 / (count + 1.2 * (0.25 + 0.75 * lengths_[id] * tasks / words_));
    }
    std::vector<Hit> hits;
    for (const auto& [id, score] : scores) offer_hit(hits, 5, id, score);
    return hits;
  }

 private:
  std::map<std::string, std::map<std::string, double>> counts_;
  std::map<std::string, double> lengths_;
  double words_ = 0;
};

bool share_a_file(const TaskFacts& a, const TaskFacts& b) {
  return std::find_first_of(a.files.begin(), a.files.end(), b.files.begin(), b.files.end(),
                            [](const FileFacts& x, const FileFacts& y) { return x.path == y.path; }) !=
         a.files.end();
}

using Counts = std::array<int, 6>;  // the columns below

Counts replay(const std::vector<TaskFacts>& tasks, Graph& graph) {
  Counts counts{};
  Bm25 baseline;
  for (std::size_t i = 0; i < tasks.size(); ++i) {
    std::set<std::string> right;
    std::size_t age = SIZE_MAX;  // of the newest right one
    for (std::size_t earlier = 0; earlier < i; ++earlier) {
      if (!share_a_file(tasks[i], tasks[earlier])) continue;
      right.insert(tasks[earlier].id());
      age = i - earlier;
    }
    const Findings found = *graph.find({Search::kSolutions, "", tasks[i].repository, tasks[i].text});
    const bool ours = std::ranges::any_of(
        found.solutions, [&](const auto& each) { return right.contains(each.first.key.id); });
    const bool theirs = std::ranges::any_of(baseline.best(tasks[i].text),
                                            [&](const Hit& hit) { return right.contains(hit.id); });
    const Counts one{1, !right.empty(), ours, theirs, age <= 5, age == 1};
    for (std::size_t column = 0; column < one.size(); ++column) counts[column] += one[column];
    baseline.add(tasks[i]);
    EZ_CHECK(graph.learn({tasks[i]}).ok(), "the store cannot be written");
  }
  return counts;
}

void print_counts(const std::string& name, const Counts& counts) {
  for (const int count : counts) std::printf("%10d", count);
  std::printf("  %s\n", name.c_str());
}

int measure_retrieval() {
  std::map<std::string, std::vector<TaskFacts>> repositories;
  for (std::string line; std::getline(std::cin, line);) {
    const Result<Value> issue = parse_json(line);
    if (!issue.ok()) {
      std::cerr << issue.error().to_string() << "\n";
      return 2;
    }
    const TaskFacts task = task_of_issue(*issue);
    repositories[task.repository].push_back(task);
  }
  const storage::TemporaryFolder folder;
  Graph graph(sqlite_store(folder / "knowledge.db"), std::string(kTermsModel));
  EZ_CHECK(graph.load().ok(), "the store cannot be made");
  std::puts("    issues  possible        ez      BM25  newest 5    newest");
  Counts all{};
  for (auto& [name, tasks] : repositories) {
    std::ranges::sort(tasks, {}, &TaskFacts::at_ms);
    const Counts counts = replay(tasks, graph);
    print_counts(name, counts);
    for (std::size_t column = 0; column < all.size(); ++column) all[column] += counts[column];
  }
  print_counts("all", all);
  return 0;
}

}  // namespace
}  // namespace ez::knowledge

int main() { return ez::knowledge::measure_retrieval(); }
