// Small matters of text that the languages share. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace ez::languages {

// Without their line ends.
[[nodiscard]] std::vector<std::string_view> lines_of(std::string_view text);
// The parts between those characters, without empty ones.
[[nodiscard]] std::vector<std::string_view> words_of(std::string_view text, std::string_view separators);
[[nodiscard]] std::string_view file_name(std::string_view path);
// The name without its last extension.
[[nodiscard]] std::string_view file_stem(std::string_view path);
[[nodiscard]] bool contains(std::string_view text, std::string_view part);

// Whether `word` is in a list with blanks between its entries.
[[nodiscard]] bool is_listed(std::string_view list, std::string_view word);
// Whether `name` fits one of these shell patterns.
[[nodiscard]] bool fits_any(const std::vector<std::string_view>& patterns, std::string_view name);

// The first group of the first match; empty without one. ^ and $ hold at each line. Both compile the pattern
// on each call.
[[nodiscard]] std::string captured(std::string_view text, std::string_view pattern);
[[nodiscard]] bool has_match(std::string_view text, std::string_view pattern);

}  // namespace ez::languages
