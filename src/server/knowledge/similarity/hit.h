// A task that a search found.
#pragma once

#include <string>
#include <vector>

namespace ez::knowledge {

struct Hit {
  std::string id;
  double score = 0;
};

// Keeps the best `count` in `best`, in order; of equal ones that with the greater id.
inline void offer_hit(std::vector<Hit>& best, std::size_t count, const std::string& id, double score) {
  auto place = best.end();
  while (place != best.begin() &&
         (place[-1].score < score || (place[-1].score == score && place[-1].id < id)))
    --place;
  if (place == best.end() && best.size() >= count) return;
  best.insert(place, {id, score});
  if (best.size() > count) best.pop_back();
}

}  // namespace ez::knowledge
