#include "telemetry/text.h"

#include "base/utf8.h"

namespace ez::telemetry {

std::string utf8_clean(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  while (!text.empty()) append_utf8(out, take_code_point(text));
  return out;
}

}  // namespace ez::telemetry
