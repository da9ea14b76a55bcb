#include "orchestration/goal/asked_words.h"

#include "base/ascii.h"
#include "base/split.h"

namespace ez::orchestration::goals {
namespace {

constexpr std::size_t kShortestQuote = 6;

std::string bare_letters(std::string_view text) {
  std::string out;
  for (const char c : text) {
    if (is_letter_or_digit(c) || static_cast<unsigned char>(c) >= 0x80) out += lower(c);
  }
  return out;
}

}  // namespace

std::vector<std::string> accepted_wishes(const Goal& goal) {
  std::vector<std::string> texts = goal.earlier_wishes;
  for (const Wish& wish : goal.wishes) {
    if (wish.state == WishState::kAccepted && !wish.text.empty()) texts.push_back(wish.text);
  }
  while (join_texts(texts, "").size() > 2 * kMaxWishBytes) texts.erase(texts.begin());
  return texts;
}

std::string asked_changes(const Goal& goal) { return join_texts(accepted_wishes(goal), "\n\n"); }

bool quotes(std::string_view quote, std::string_view text) {
  const std::string passage = bare_letters(quote);
  return passage.size() >= kShortestQuote && bare_letters(text).find(passage) != std::string::npos;
}

}  // namespace ez::orchestration::goals
