// The different words of a text. Pure.
#pragma once

#include <set>
#include <string>
#include <string_view>

namespace re2 {
class RE2;
}

namespace ez::agents::checks {

[[nodiscard]] bool is_word_byte(char c);

using WordSet = std::set<std::string>;

// What the first group of the pattern holds in each match.
[[nodiscard]] WordSet all_matches(std::string_view text, const re2::RE2& pattern);

[[nodiscard]] WordSet words_in(std::string_view text);

}  // namespace ez::agents::checks
