#include "base/display_text.h"

#include "base/formatted.h"
#include "base/utf8.h"

namespace ez {

std::string size_text(std::uint64_t bytes) {
  if (bytes < 1024) return std::to_string(bytes) + " B";
  constexpr const char* kUnits[] = {"KiB", "MiB", "GiB", "TiB", "PiB"};
  auto amount = static_cast<double>(bytes) / 1024;
  std::size_t unit = 0;
  while (amount >= 1024 && unit + 1 < std::size(kUnits)) {
    amount /= 1024;
    ++unit;
  }
  return formatted("{:.1f} {}", amount, kUnits[unit]);
}

std::string printable(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const std::uint32_t point = take_code_point(text);
    const bool control = point < 0x20 || (point >= 0x7f && point < 0xa0);
    // Marks that turn the direction of writing could show another text than the one that is there.
    const bool turns = (point >= 0x202a && point <= 0x202e) || (point >= 0x2066 && point <= 0x2069);
    append_utf8(out, point == '\n' || point == '\t' ? ' ' : control || turns ? '?' : point);
  }
  return out;
}

std::string clipped(std::string_view text, std::size_t width) {
  if (count_code_points(text) <= width) return std::string(text);
  std::string out;
  for (std::size_t i = 0; i + 1 < width; ++i) append_utf8(out, take_code_point(text));
  if (width > 0) out += "…";
  return out;
}

}  // namespace ez
