// A text in parts. `Part` is std::string, or std::string_view where the text outlives them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace ez {

// What stands between separators: "a.b." has three parts, "" has one.
template <typename Part = std::string>
[[nodiscard]] std::vector<Part> split_between(std::string_view text, char separator) {
  std::vector<Part> parts;
  while (true) {
    const std::size_t end = text.find(separator);
    parts.emplace_back(text.substr(0, end));
    if (end == std::string_view::npos) return parts;
    text.remove_prefix(end + 1);
  }
}

// What is ended by `end`, which the last part may lack: "a\nb\n" has two parts, "" has none.
template <typename Part = std::string>
[[nodiscard]] std::vector<Part> split_ended(std::string_view text, char end) {
  std::vector<Part> parts = split_between<Part>(text, end);
  if (parts.back().empty()) parts.pop_back();
  return parts;
}

}  // namespace ez
