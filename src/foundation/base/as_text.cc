#include "base/as_text.h"

#include "base/utf16.h"

namespace ez {

std::string as_text(std::string bytes) {
  if (bytes.starts_with("\xFF\xFE")) {
    bytes = from_utf16(std::string_view(bytes).substr(2), false);
  } else if (bytes.starts_with("\xFE\xFF")) {
    bytes = from_utf16(std::string_view(bytes).substr(2), true);
  } else if (bytes.starts_with("\xEF\xBB\xBF")) {
    bytes.erase(0, 3);
  }
  std::string out;
  out.reserve(bytes.size());
  for (std::size_t at = 0; at < bytes.size(); ++at) {
    if (bytes[at] == '\r' && at + 1 < bytes.size() && bytes[at + 1] == '\n') continue;
    out.push_back(bytes[at]);
  }
  return out;
}

}  // namespace ez
