// A text in parts. `Part` is std::string, or std::string_view where the text outlives them.
#pragma once

#include <algorithm>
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

// What stands before the first `end`, or all of the text. Removes it and `end` from the text.
inline std::string_view take_until(std::string_view& text, char end) {
  const std::string_view part = text.substr(0, text.find(end));
  text.remove_prefix(std::min(part.size() + 1, text.size()));
  return part;
}

// The parts with `separator` between them. Empty parts at the start are left out.
[[nodiscard]] inline std::string join_texts(const std::vector<std::string>& parts,
                                            std::string_view separator) {
  std::string text;
  for (const std::string& part : parts) text.append(text.empty() ? "" : separator).append(part);
  return text;
}

}  // namespace ez
