#include "telemetry/text.h"

#include "base/field_rules.h"
#include "base/utf8.h"

namespace ez::telemetry {

std::string_view utf8_prefix(std::string_view text, std::size_t limit) {
  return ez::utf8_prefix(text, limit);
}

std::string utf8_clean(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  while (!text.empty()) {
    const std::size_t length = utf8_sequence_length(text);
    if (length == 0) {
      append_utf8(out, kReplacementCharacter);
      text.remove_prefix(1);
    } else {
      out.append(text.substr(0, length));
      text.remove_prefix(length);
    }
  }
  return out;
}

}  // namespace ez::telemetry
