#include "checks/reading/check_text.h"

namespace ez::agents::checks {

std::string quoted_section(std::string_view title, const std::string& text) {
  if (text.empty()) return {};
  std::string out = "\n## " + std::string(title) + "\n\n";
  for (const std::string_view line : lines_of(text)) out.append("> ").append(line).push_back('\n');
  return out;
}

}  // namespace ez::agents::checks
