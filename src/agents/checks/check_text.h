// Small matters of text that the parts of this folder share. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/value.h"

namespace ez::agents::checks {

inline constexpr std::size_t kMaxNames = 20;  // in a message or in evidence

// Without their line ends.
[[nodiscard]] std::vector<std::string_view> lines_of(std::string_view text);
// The parts between those characters, without empty ones.
[[nodiscard]] std::vector<std::string_view> words_of(std::string_view text, std::string_view separators);
[[nodiscard]] std::string_view file_name(std::string_view path);
// The name without its last extension.
[[nodiscard]] std::string_view file_stem(std::string_view path);
[[nodiscard]] bool contains(std::string_view text, std::string_view part);
// Every line is marked, so that nothing in it can pass for a part of the prompt.
[[nodiscard]] std::string quoted_section(std::string_view title, const std::string& text);
// "a, b and 3 more".
[[nodiscard]] std::string name_list(const std::vector<std::string>& names);
// The first of them, each cut to a length that evidence has room for.
[[nodiscard]] Value name_values(const std::vector<std::string>& names);

}  // namespace ez::agents::checks
