// What the readers of specifications share: a file in lines, the notes about it, and patterns. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/re2_text.h"
#include "orchestration/goal/markdown_lines.h"

namespace ez::planning {

using SpecLine = orchestration::goals::MarkdownLine;

// Both views point into the files that read_specs() was given, or into its repaired copies.
struct SpecDocument {
  std::string_view path;
  std::vector<SpecLine> lines;
};

// In lower case, without its folder.
[[nodiscard]] std::string spec_file_name(std::string_view path);
// With the last slash; empty at the top of the repository.
[[nodiscard]] std::string_view spec_folder(std::string_view path);

class SpecNotes {
 public:
  void add(std::string_view path, std::int64_t line, std::string what);
  // "PATH:LINE: what", in the order of the files. After the first 200, one says how many more there are.
  [[nodiscard]] std::vector<std::string> lines() const;

 private:
  std::vector<std::tuple<std::string, std::int64_t, std::string>> notes_;
  std::size_t more_ = 0;
};

template <typename... Groups>
[[nodiscard]] bool has_match(std::string_view text, const RE2& pattern, Groups*... groups) {
  return RE2::PartialMatch(re2_text(text), pattern, groups...);
}

// Adds the line to a paragraph, less `indent` columns. Empty lines in a row count once.
void append_spec_line(std::string& text, const SpecLine& line, std::size_t indent = 0);

}  // namespace ez::planning
