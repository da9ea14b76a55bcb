// Guesses the names that a patch lies in or defines, for data sets that have no whole files to parse.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "base/ascii.h"

namespace ez::bench {

constexpr std::size_t kMaxSymbolsOfFile = 6;
constexpr std::size_t kMaxSymbolBytes = 64;
constexpr std::string_view kSymbolBytes = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_";

// `is_heading`: git took the line for the head of a definition, so a name before "(" is enough.
inline std::string_view symbol_of_line(std::string_view line, bool is_heading) {
  constexpr std::string_view kDefining[] = {"def",      "class",  "fn",        "func", "fun",
                                            "function", "struct", "interface", "enum", "trait"};
  line = strip(line);
  if (line.starts_with("func ("))
    return symbol_of_line(line.substr(std::min(line.find(')'), line.size() - 1) + 1, 100), true);
  if (line.find_first_of(kSymbolBytes) != 0) return {};
  bool defines = false;
  for (int words = 0; !line.empty() && (is_heading || words < 4); ++words) {
    const std::string_view word = line.substr(0, line.find_first_not_of(kSymbolBytes));
    line.remove_prefix(word.size());
    if (defines || (is_heading && line.starts_with('('))) return word;
    defines = line.find_first_of(kSymbolBytes) == 1 && line[0] == ' ' &&
              std::count(std::begin(kDefining), std::end(kDefining), word) > 0;
    line.remove_prefix(std::min(line.find_first_of(kSymbolBytes), line.size()));
  }
  return {};
}

inline std::vector<std::string> symbols_in_patch(std::string_view patch) {
  std::vector<std::string> symbols;
  std::string_view within;  // the last definition that was seen
  while (!patch.empty() && symbols.size() < kMaxSymbolsOfFile) {
    const std::string_view line = patch.substr(0, patch.find('\n'));
    patch.remove_prefix(std::min(line.size() + 1, patch.size()));
    if (line.size() < 2) continue;
    if (const std::size_t end = line.find("@@", 2); line.starts_with("@@") && end != std::string_view::npos) {
      within = symbol_of_line(line.substr(end + 2), true);
    } else if (const std::string_view defined = symbol_of_line(line.substr(1), false); !defined.empty()) {
      within = defined;
    }
    const bool changed = line[0] == '+' || line[0] == '-';
    if (changed && !within.empty() && within.size() <= kMaxSymbolBytes &&
        std::count(symbols.begin(), symbols.end(), within) == 0)
      symbols.emplace_back(within);
  }
  return symbols;
}

}  // namespace ez::bench
