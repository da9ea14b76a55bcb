#include "knowledge/similarity/term_index.h"

#include <algorithm>
#include <cmath>
#include <limits>

namespace ez::knowledge {

void TermIndex::add(std::string id, std::int64_t at_ms, const Terms& terms) {
  const auto number = static_cast<std::uint32_t>(ids_.size());
  for (const Term& term : terms) postings_[term.hash].push_back(number << 8 | term.weight);
  ids_.push_back(std::move(id));
  times_.push_back(at_ms);
  latest_.push_back(latest_.empty() ? at_ms : std::max(latest_.back(), at_ms));
}

void TermIndex::remove(const std::string& id, const Terms& terms) {
  const auto found = std::find(ids_.rbegin(), ids_.rend(), id);
  if (found == ids_.rend()) return;
  const auto number = static_cast<std::uint32_t>(ids_.rend() - found - 1);
  for (const Term& term : terms) std::erase(postings_[term.hash], number << 8 | term.weight);
  found->clear();
  removed_times_.push_back(times_[number]);
}

std::vector<Hit> TermIndex::nearest(const Terms& query, std::size_t count, std::int64_t before_ms) const {
  const auto is_late = [before_ms](std::int64_t at_ms) { return at_ms >= before_ms; };
  const auto first_late =
      times_.begin() + (std::lower_bound(latest_.begin(), latest_.end(), before_ms) - latest_.begin());
  const auto late_from = static_cast<std::uint32_t>(first_late - times_.begin()) << 8;
  const auto removed =
      std::ssize(removed_times_) - std::count_if(removed_times_.begin(), removed_times_.end(), is_late);
  const auto tasks =
      static_cast<float>(std::ssize(times_) - removed - std::count_if(first_late, times_.end(), is_late));
  const Postings none;
  std::vector<float> scores(ids_.size());
  float squares = 0;
  for (const Term& term : query) {
    const auto found = postings_.find(term.hash);
    const Postings& list = found == postings_.end() ? none : found->second;
    const auto late = std::count_if(std::lower_bound(list.begin(), list.end(), late_from), list.end(),
                                    [&](std::uint32_t posting) { return is_late(times_[posting >> 8]); });
    const auto having = static_cast<float>(std::ssize(list) - late);
    const float weight = static_cast<float>(term.weight) * std::log((tasks + 2) / std::max(having, 1.0F));
    squares += weight * weight;
    for (const std::uint32_t posting : list)
      scores[posting >> 8] += weight * static_cast<float>(posting & 0xFF);
  }
  std::vector<Hit> best;
  float least = std::numeric_limits<float>::min();
  for (std::size_t i = scores.size(); i-- > 0;) {  // backwards: of equal ones the later mostly wins
    if (scores[i] < least || is_late(times_[i])) continue;
    offer_hit(best, count, ids_[i], scores[i]);
    if (!best.empty() && best.size() == count) least = static_cast<float>(best.back().score);
  }
  for (Hit& hit : best) hit.score = std::min(1.0, hit.score / (std::sqrt(squares) * kWholeWeight));
  return best;
}

}  // namespace ez::knowledge
