// Decimal integers in text, without blanks or a plus sign. Pure.
#pragma once

#include <charconv>
#include <string_view>

namespace ez {

// Whether all of the text is an integer that fits. When it is not, `number` may have changed.
template <typename Integer>
[[nodiscard]] bool read_integer(std::string_view text, Integer& number) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc() && end == text.data() + text.size();
}

// The integer that the text starts with; 0 when there is none or it does not fit.
template <typename Integer>
[[nodiscard]] Integer leading_integer(std::string_view text) {
  Integer number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

}  // namespace ez
