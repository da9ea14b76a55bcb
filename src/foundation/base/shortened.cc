#include "base/shortened.h"

#include "base/utf8.h"

namespace ez {
namespace {

// Whole code points, printable or a usual blank.
std::string cleaned(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  while (!text.empty()) {
    const std::uint32_t c = take_code_point(text);
    const bool control = (c < 0x20 && c != '\n' && c != '\t') || c == 0x7f;
    append_utf8(out, control ? kReplacementCharacter : c);
  }
  return out;
}

}  // namespace

std::string shortened(std::string_view text, std::size_t max_bytes) {
  if (text.size() <= max_bytes) return cleaned(text);
  const std::size_t head = max_bytes / 3;
  const std::size_t tail = max_bytes - head;
  return cleaned(text.substr(0, head)) + "\n[… " + std::to_string(text.size() - head - tail) +
         " bytes left out …]\n" + cleaned(text.substr(text.size() - tail));
}

}  // namespace ez
