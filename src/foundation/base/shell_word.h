// Paths in commands that a message offers for pasting.
#pragma once

#include <string>
#include <string_view>

namespace ez {

// One word of a POSIX shell, in quotes only if it needs them.
[[nodiscard]] inline std::string pasteable_word(std::string_view text) {
  constexpr char kPlain[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_-+.,/:@%";
  if (!text.empty() && text.find_first_not_of(kPlain) == std::string_view::npos) return std::string(text);
  std::string word = "'";
  for (const char c : text) word += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return word + "'";
}

}  // namespace ez
