#include "languages/text.h"
#include <fnmatch.h>
#include <algorithm>
#include "base/re2_text.h"
#include "base/split.h"

namespace ez::languages {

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

bool is_listed(std::string_view list, std::string_view word) {
  if (word.empty() || word.find(' ') != std::string_view::npos) return false;
  for (std::size_t at = list.find(word); at != std::string_view::npos; at = list.find(word, at + 1)) {
    const std::size_t end = at + word.size();
    if ((at == 0 || list[at - 1] == ' ') && (end == list.size() || list[end] == ' ')) return true;
  }
  return false;
}

bool fits_any(const std::vector<std::string_view>& patterns, std::string_view name) {
  const std::string text(name);
  return std::ranges::any_of(patterns, [&](std::string_view pattern) {
    return ::fnmatch(std::string(pattern).c_str(), text.c_str(), 0) == 0;
  });
}

std::string captured(std::string_view text, std::string_view pattern) {
  std::string group;
  RE2::PartialMatch(re2_text(text), RE2("(?m)" + std::string(pattern), RE2::Latin1), &group);
  return group;
}

bool has_match(std::string_view text, std::string_view pattern) {
  return !captured(text, "(" + std::string(pattern) + ")").empty();
}

}  // namespace ez::languages
