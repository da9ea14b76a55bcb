#include "checks/reading/check_text.h"

#include <algorithm>

#include "base/split.h"

namespace ez::agents::checks {

std::vector<std::string_view> lines_of(std::string_view text) {
  std::vector<std::string_view> lines = split_ended<std::string_view>(text, '\n');
  for (std::string_view& line : lines) {
    if (line.ends_with('\r')) line.remove_suffix(1);
  }
  return lines;
}

std::vector<std::string_view> words_of(std::string_view text, std::string_view separators) {
  std::vector<std::string_view> words;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find_first_of(separators), text.size());
    if (end > 0) words.push_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return words;
}

std::string_view file_name(std::string_view path) { return path.substr(path.rfind('/') + 1); }

std::string_view file_stem(std::string_view path) {
  const std::string_view name = file_name(path);
  return name.substr(0, name.rfind('.'));
}

bool contains(std::string_view text, std::string_view part) {
  return text.find(part) != std::string_view::npos;
}

std::string quoted_section(std::string_view title, const std::string& text) {
  if (text.empty()) return {};
  std::string out = "\n## " + std::string(title) + "\n\n";
  for (const std::string_view line : lines_of(text)) out.append("> ").append(line).push_back('\n');
  return out;
}

}  // namespace ez::agents::checks
