#include "base/utf16.h"

#include "base/utf8.h"

namespace ez {

std::string from_utf16(std::string_view bytes, bool big_endian) {
  std::string out;
  const auto unit = [&](std::size_t at) {
    const auto first = static_cast<unsigned char>(bytes[at]);
    const auto second = static_cast<unsigned char>(bytes[at + 1]);
    return static_cast<std::uint32_t>(big_endian ? first << 8 | second : second << 8 | first);
  };
  for (std::size_t at = 0; at + 1 < bytes.size(); at += 2) {
    std::uint32_t point = unit(at);
    if (point >= 0xD800 && point <= 0xDBFF && at + 3 < bytes.size() && (unit(at + 2) & 0xFC00) == 0xDC00) {
      point = 0x10000 + ((point - 0xD800) << 10) + (unit(at + 2) - 0xDC00);
      at += 2;
    }
    append_utf8(out, is_surrogate(point) ? kReplacementCharacter : point);
  }
  return out;
}

std::string to_utf16(std::string_view text, bool big_endian) {
  std::string out;
  const auto add_unit = [&](std::uint32_t unit) {
    out += static_cast<char>(big_endian ? unit >> 8 : unit & 0xFF);
    out += static_cast<char>(big_endian ? unit & 0xFF : unit >> 8);
  };
  while (!text.empty()) {
    const std::uint32_t point = take_code_point(text);
    if (point >= 0x10000) add_unit(0xD800 + ((point - 0x10000) >> 10));
    add_unit(point >= 0x10000 ? 0xDC00 + (point & 0x3FF) : point);
  }
  return out;
}

}  // namespace ez
