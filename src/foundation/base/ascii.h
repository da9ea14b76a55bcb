// Letters, digits and blanks as protocols mean them: ASCII only, whatever the locale.
#pragma once

#include <string>
#include <string_view>

namespace ez {

[[nodiscard]] constexpr bool is_digit(char c) { return c >= '0' && c <= '9'; }
[[nodiscard]] constexpr bool is_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }
[[nodiscard]] constexpr bool is_letter_or_digit(char c) { return is_letter(c) || is_digit(c); }

// Whether `text` has only letters, digits and `others`. True for an empty text.
[[nodiscard]] bool is_alphanumeric_or(std::string_view text, std::string_view others);
// The same without capital letters.
[[nodiscard]] bool is_lower_alphanumeric_or(std::string_view text, std::string_view others);

[[nodiscard]] constexpr char lower(char c) {
  return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
}
[[nodiscard]] std::string lower(std::string_view text);
[[nodiscard]] std::string upper(std::string_view text);

[[nodiscard]] bool contains_ignoring_case(std::string_view text, std::string_view part);

// The part of `text` between the `blanks` at its two ends.
[[nodiscard]] std::string_view strip(std::string_view text, std::string_view blanks = " \t\r\n");

}  // namespace ez
