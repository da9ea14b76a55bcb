// Finding the end of a run of plain characters in a JSON string. Internal to the JSON of this folder.
#pragma once

#include <bit>
#include <cstdint>
#include <cstring>
#include <string_view>

namespace ez::json {

// The high bit of the first byte that ends a run of plain string characters, and maybe of some behind it: a
// quote, a backslash, a control character or a byte above 0x7F. 0: none of the eight does. The usual
// zero-in-word trick (Mycroft 1987): what it borrows comes from a true hit below.
inline std::uint64_t stops_in(std::uint64_t word) {
  constexpr std::uint64_t kOnes = 0x0101010101010101ULL;
  constexpr std::uint64_t kHighs = 0x8080808080808080ULL;
  const std::uint64_t quote = word ^ (kOnes * '"');
  const std::uint64_t backslash = word ^ (kOnes * '\\');
  return ((word - kOnes * 0x20) | (quote - kOnes) | (backslash - kOnes) | word) & kHighs;
}

// The first character from `at` that is not plain, or `end`.
inline const char* skip_plain(const char* at, const char* end) {
  static_assert(std::endian::native == std::endian::little, "the first byte is the lowest one");
  while (end - at >= 8) {
    std::uint64_t word;
    std::memcpy(&word, at, sizeof word);
    if (const std::uint64_t stops = stops_in(word); stops != 0) return at + (std::countr_zero(stops) >> 3);
    at += 8;
  }
  while (at != end && *at != '"' && *at != '\\' && static_cast<unsigned char>(*at) - 0x20U < 0x60U) ++at;
  return at;
}

// Copies the text to `out`, and says whether all of it is plain. The last word overlaps the one before it.
inline bool copy_if_plain(std::string_view text, char* out) {
  const std::size_t size = text.size();
  const auto copy = [&]<typename Word>(std::size_t place, Word word) {
    std::memcpy(&word, text.data() + place, sizeof word);
    std::memcpy(out + place, &word, sizeof word);
    return std::uint64_t{word};
  };
  if (size >= 8) {
    std::uint64_t stops = stops_in(copy(size - 8, std::uint64_t{}));
    for (std::size_t place = 0; place + 8 < size; place += 8) stops |= stops_in(copy(place, std::uint64_t{}));
    return stops == 0;
  }
  if (size >= 4) return stops_in(copy(0, std::uint32_t{}) | copy(size - 4, std::uint32_t{}) << 32) == 0;
  constexpr std::uint64_t kFiveBlanks = 0x2020202020000000ULL;
  return size == 0 || stops_in(kFiveBlanks | copy(0, std::uint8_t{}) | copy(size / 2, std::uint8_t{}) << 8 |
                               copy(size - 1, std::uint8_t{}) << 16) == 0;
}

}  // namespace ez::json
