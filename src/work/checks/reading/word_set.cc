#include "checks/reading/word_set.h"

#include <re2/re2.h>

#include "base/re2_text.h"

namespace ez::agents::checks {

WordSet all_matches(std::string_view text, const RE2& pattern) {
  WordSet all;
  re2::StringPiece rest = re2_text(text);
  for (std::string one; RE2::FindAndConsume(&rest, pattern, &one);) all.insert(one);
  return all;
}

WordSet words_in(std::string_view text) {
  static const RE2 kWord(R"((\w+))");
  return all_matches(text, kWord);
}

}  // namespace ez::agents::checks
