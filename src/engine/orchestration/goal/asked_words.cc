#include "orchestration/goal/asked_words.h"

#include "base/split.h"

namespace ez::orchestration::goals {

std::vector<std::string> accepted_wishes(const Goal& goal) {
  std::vector<std::string> texts = goal.earlier_wishes;
  for (const Wish& wish : goal.wishes) {
    if (wish.state == WishState::kAccepted && !wish.text.empty()) texts.push_back(wish.text);
  }
  while (join_texts(texts, "").size() > 2 * kMaxWishBytes) texts.erase(texts.begin());
  return texts;
}

std::string asked_changes(const Goal& goal) { return join_texts(accepted_wishes(goal), "\n\n"); }

}  // namespace ez::orchestration::goals
