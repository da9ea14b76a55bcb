#include "checks/reading/word_set.h"

#include <re2/re2.h>

#include <cctype>
#include <unordered_set>

#include "base/re2_text.h"

namespace ez::agents::checks {

bool is_word_byte(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return std::isalnum(byte) != 0 || c == '_' || byte >= 0x80;
}

WordSet all_matches(std::string_view text, const RE2& pattern) {
  WordSet all;
  re2::StringPiece rest = re2_text(text);
  for (std::string one; RE2::FindAndConsume(&rest, pattern, &one);) all.insert(one);
  return all;
}

WordSet words_in(std::string_view text) {
  std::unordered_set<std::string_view> words;
  for (std::size_t at = 0, end = 0; at < text.size(); at = end + 1) {
    for (end = at;
         end < text.size() && (std::isalnum(static_cast<unsigned char>(text[end])) != 0 || text[end] == '_');)
      ++end;
    if (end > at) words.insert(text.substr(at, end - at));
  }
  return {words.begin(), words.end()};
}

}  // namespace ez::agents::checks
