// Small matters of text that the parts of this folder share. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/name_list.h"

namespace ez::agents::checks {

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

}  // namespace ez::agents::checks
