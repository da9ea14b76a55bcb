#include "checks/plan/request_words.h"

#include <algorithm>

#include "base/re2_text.h"
#include "checks/reading/word_set.h"

namespace ez::agents::checks {

bool asks_for_removal(std::string_view task) {
  static const RE2 kRemoves(R"((?i)\b(?:remov|delet|drop|revert|retire|get rid of))");
  return RE2::PartialMatch(re2_text(task), kRemoves);
}

bool asks_for_renames(std::string_view task, const NewNames& names) {
  static const RE2 kRenames(R"((?i)\brenam)");
  const std::set<std::string> words = words_in(task);
  return RE2::PartialMatch(re2_text(task), kRenames) ||
         std::ranges::all_of(names, [&](const auto& name) { return words.contains(name.second); });
}

}  // namespace ez::agents::checks
