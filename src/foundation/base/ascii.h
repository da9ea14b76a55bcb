// Letter case and blanks as protocols mean them: ASCII only, whatever the locale.
#pragma once

#include <string>
#include <string_view>

namespace ez {

[[nodiscard]] constexpr char lower(char c) {
  return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
}
[[nodiscard]] std::string lower(std::string_view text);

[[nodiscard]] bool contains_ignoring_case(std::string_view text, std::string_view part);

// The part of `text` between the `blanks` at its two ends.
[[nodiscard]] std::string_view strip(std::string_view text, std::string_view blanks = " \t\r\n");

}  // namespace ez
