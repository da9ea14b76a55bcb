#include "base/headline.h"

#include "base/ascii.h"
#include "base/split.h"

namespace ez {

std::string headline_of(std::string_view text) {
  if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
  if (const std::size_t end = text.find("\n---", 3); text.starts_with("---") && end != text.npos)
    text.remove_prefix(end + 4);
  for (const std::string_view line : split_ended<std::string_view>(text, '\n')) {
    const std::size_t start = line.find_first_not_of("#-= \t\r");
    if (start != line.npos) return std::string(strip(line.substr(start)));
  }
  return "";
}

}  // namespace ez
