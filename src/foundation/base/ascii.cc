#include "base/ascii.h"

#include <algorithm>

namespace ez {

std::string lower(std::string_view text) {
  std::string out(text);
  for (char& c : out) c = lower(c);
  return out;
}

std::string upper(std::string_view text) {
  std::string out(text);
  for (char& c : out) c = c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
  return out;
}

bool is_alphanumeric_or(std::string_view text, std::string_view others) {
  const auto fits = [others](char c) { return is_letter_or_digit(c) || others.find(c) != others.npos; };
  return std::ranges::all_of(text, fits);
}

bool is_lower_alphanumeric_or(std::string_view text, std::string_view others) {
  return is_alphanumeric_or(text, others) && std::ranges::all_of(text, [](char c) { return c == lower(c); });
}

bool contains_ignoring_case(std::string_view text, std::string_view part) {
  const auto same = [](char a, char b) { return lower(a) == lower(b); };
  return part.empty() || std::search(text.begin(), text.end(), part.begin(), part.end(), same) != text.end();
}

std::string_view strip(std::string_view text, std::string_view blanks) {
  const std::size_t first = text.find_first_not_of(blanks);
  if (first == std::string_view::npos) return text.substr(text.size());
  return text.substr(first, text.find_last_not_of(blanks) - first + 1);
}

}  // namespace ez
