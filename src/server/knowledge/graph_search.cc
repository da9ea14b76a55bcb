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
// For what an agent gets without asking. Two sentences with one word in common stay below it.
constexpr double kLeastBriefingScore = 0.2;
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

// The best of each list first, and no text twice.
std::vector<Node> lessons_in_turn(const std::vector<std::vector<Node>>& lists) {
  std::vector<Node> lessons;
  std::set<std::string> texts;
  for (std::size_t rank = 0; rank < kFoundLessons; ++rank) {
    for (const std::vector<Node>& list : lists) {
      if (rank < list.size() && lessons.size() < kFoundLessons &&
          texts.insert(list[rank].text("text")).second)
        lessons.push_back(list[rank]);
    }
  }
  return lessons;
}

}  // namespace

std::vector<std::string> Graph::repositories_with_lessons(const std::string& name_space) {
  std::vector<std::string> names;
  const std::shared_lock memory(memory_);
  for (const auto& [key, indexes] : indexes_) {
    if (key.first == name_space && indexes.lessons.size() > 0) names.push_back(key.second);
  }
  return names;
}

Result<Findings> Graph::find(const Search& search) {
  const Terms terms = terms_of(search.text);
  Findings findings;
  std::shared_lock memory(memory_);
  EZ_TRY(check_loaded());
  if (search.kind != Search::kSolutions) {
    std::vector<std::string> names = search.same;
    names.insert(names.begin(), search.repository);
    std::vector<std::vector<Node>> lists;
    for (const std::string& name : names) {
      if (const auto known = indexes_.find({search.name_space, name}); known != indexes_.end())
        lists.push_back(known->second.lessons.best(terms, kFoundLessons, search.kind == Search::kLessons));
    }
    findings.lessons = lessons_in_turn(lists);
  }
  const auto place = indexes_.find({search.name_space, search.repository});
  const auto is_of_other_run = [&](const auto& task) { return !is_of_run(task.second, search.run); };
  findings.is_blank =
      search.same.empty() &&
      (place == indexes_.end() ||
       (place->second.lessons.size() == 0 && std::ranges::none_of(place->second.tasks, is_of_other_run)));
  if (place == indexes_.end()) return findings;
  const Indexes& indexes = place->second;
  if (search.kind == Search::kLessons || search.repository.empty()) return findings;

  const bool is_asked = search.kind == Search::kSolutions;
  std::map<std::string, double> sums;
  add_ranks(indexes.solved.nearest(terms, kCandidateTasks), is_asked ? kLeastTermScore : kLeastBriefingScore,
            sums);
  add_ranks(indexes.vectors.nearest(search.vector, kCandidateTasks), kLeastModelScore, sums);
  std::vector<Hit> solved, refused;
  for (const auto& [id, sum] : sums) {
    if (!is_of_run(id, search.run)) offer_hit(solved, 2 * kFoundSolutions, id, sum);
  }
  for (const auto& [moment, about] : indexes.refused) {
    const double shared = overlap(terms, about);
    if (shared >= (is_asked ? kLeastRefusalScore : kLeastBriefingScore) &&
        !is_of_run(moment.second, search.run))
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
