// Bytes as hexadecimal digits. Pure.
#pragma once

#include <string>
#include <string_view>

namespace ez {

// Of either case; -1 for any other character.
[[nodiscard]] constexpr int hex_digit_value(char c) {
  if (c >= '0' && c <= '9') return c - '0';
  if (c >= 'a' && c <= 'f') return c - 'a' + 10;
  return c >= 'A' && c <= 'F' ? c - 'A' + 10 : -1;
}

// Two lower-case digits for each byte.
[[nodiscard]] std::string to_hex(std::string_view bytes);

// %XX for each byte but letters, digits and `kept`: by default the unreserved characters of RFC 3986.
[[nodiscard]] std::string percent_encoded(std::string_view text, std::string_view kept = "-._~");

}  // namespace ez
