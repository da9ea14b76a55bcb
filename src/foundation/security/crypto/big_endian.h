// Numbers as the formats of keys and sealed bytes write them. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace ez::security {

[[nodiscard]] inline std::string to_big_endian(std::uint64_t number, std::size_t bytes) {
  std::string out(bytes, '\0');
  for (auto at = out.rbegin(); at != out.rend(); ++at, number >>= 8) *at = static_cast<char>(number);
  return out;
}

[[nodiscard]] inline std::uint64_t from_big_endian(std::string_view bytes) {
  std::uint64_t number = 0;
  for (const char byte : bytes) number = number << 8 | static_cast<unsigned char>(byte);
  return number;
}

}  // namespace ez::security
