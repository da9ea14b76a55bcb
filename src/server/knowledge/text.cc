#include "knowledge/text.h"

#include "base/ascii.h"
#include "base/utf8.h"
#include "knowledge/credentials.h"
#include "telemetry/log.h"

namespace ez::knowledge {
namespace {

// Controls, marks of direction and tags: what a model reads and a person does not see.
bool is_invisible(std::uint32_t point) {
  return (point < 0x20 && point != '\n') || (point >= 0x7F && point < 0xA0) ||
         (point >= 0x2028 && point <= 0x202E) || (point >= 0x2066 && point <= 0x2069) ||
         (point >= 0xE0000 && point <= 0xE007F);
}

std::string cleaned(std::string_view text, std::size_t max_bytes, bool one_line) {
  std::string out;
  while (!text.empty()) {
    std::uint32_t point = take_code_point(text);
    if (is_invisible(point) || (one_line && point == '\n')) point = ' ';
    if (one_line && point == ' ' && (out.empty() || out.back() == ' ')) continue;
    const std::size_t before = out.size();
    append_utf8(out, point);
    if (out.size() > max_bytes) {
      out.resize(before);
      break;
    }
  }
  return std::string(strip(out));
}

}  // namespace

std::string clean_text(std::string_view text, std::size_t max_bytes) {
  return cleaned(text, max_bytes, false);
}

std::string single_line(std::string_view text, std::size_t max_bytes) {
  return cleaned(text, max_bytes, true);
}

std::string without_secrets(std::string_view text) {
  return without_credentials(telemetry::process_logger().redactor().redact(text, 16 * 1024));
}

}  // namespace ez::knowledge
