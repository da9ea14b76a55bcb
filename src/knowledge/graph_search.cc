// What helps with a text.
#include <algorithm>

#include "knowledge/graph.h"

namespace ez::knowledge {
namespace {

constexpr std::size_t kFoundSolutions = 5;
constexpr std::size_t kFoundLessons = 10;
constexpr std::size_t kFoundRefusals = 3;
constexpr std::size_t kCandidateTasks = 64;  // those of the asking run are among them
constexpr double kLeastTermScore = 0.05;
constexpr double kLeastModelScore = 0.4;
constexpr double kLeastRefusalScore = 0.1;

bool is_of_run(const std::string& task, const std::string& run) { return task.starts_with(run + "/"); }

// Reciprocal rank fusion: the scores of words and of a model are not of one scale.
void add_ranks(const std::vector<Hit>& hits, double least, std::map<std::string, double>& sums) {
  constexpr double kDamping = 10;
  for (std::size_t i = 0; i < hits.size() && hits[i].score >= least; ++i)
    sums[hits[i].id] += 1 / (kDamping + static_cast<double>(i));
}

std::vector<std::string> ids_of_hits(const std::vector<Hit>& hits) {
  std::vector<std::string> ids;
  for (const Hit& hit : hits) ids.push_back(hit.id);
  return ids;
}

}  // namespace

Result<Findings> Graph::find(const Search& search) {
  const Terms terms = terms_of(search.text);
  Findings findings;
  std::shared_lock memory(memory_);
  EZ_TRY(check_loaded());
  const auto place = indexes_.find({search.name_space, search.repository});
  if (place == indexes_.end()) return findings;
  const Indexes& indexes = place->second;
  if (search.kind != Search::kSolutions)
    findings.lessons = indexes.lessons.best(terms, kFoundLessons, search.kind == Search::kLessons);
  if (search.kind == Search::kLessons || search.repository.empty()) return findings;

  std::map<std::string, double> sums;
  add_ranks(indexes.solved.nearest(terms, kCandidateTasks), kLeastTermScore, sums);
  add_ranks(indexes.vectors.nearest(search.vector, kCandidateTasks), kLeastModelScore, sums);
  std::vector<Hit> solved, refused;
  for (const auto& [id, sum] : sums) {
    if (!is_of_run(id, search.run)) offer_hit(solved, 2 * kFoundSolutions, id, sum);
  }
  for (const auto& [moment, about] : indexes.refused) {
    const double shared = overlap(terms, about);
    if (shared >= kLeastRefusalScore && !is_of_run(moment.second, search.run))
      offer_hit(refused, kFoundRefusals, moment.second, shared);
  }
  memory.unlock();

  EZ_ASSIGN(findings.refusals, store_->get(search.name_space, "Task", ids_of_hits(refused)));
  EZ_ASSIGN(const auto solutions, store_->get(search.name_space, "Solution", ids_of_hits(solved)));
  std::set<std::string> said{""};  // nothing is said twice, and work that changed nothing says nothing
  std::erase_if(findings.refusals,
                [&said](const Node& task) { return !said.insert(task.text("refusal")).second; });
  std::vector<std::string> shown;
  for (const Node& solution : solutions) {
    if (shown.size() < kFoundSolutions && said.insert(solution.text("outline")).second)
      shown.push_back(solution.key.id);
  }
  EZ_ASSIGN(const auto tasks, store_->get(search.name_space, "Task", shown));
  for (const Node& task : tasks) {
    const auto solves_it = [&task](const Node& each) { return each.key.id == task.key.id; };
    findings.solutions.emplace_back(task, *std::find_if(solutions.begin(), solutions.end(), solves_it));
  }
  return findings;
}

}  // namespace ez::knowledge
