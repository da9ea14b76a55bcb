// The lines of a text file with their nesting. Like CodeText, it is no parser: it goes by indentation and
// brackets. Pure.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "languages/language.h"

namespace ez::agents::checks {

struct SourceLine {
  std::string_view text;  // with its line end
  std::string_view code;  // as CodeText::code() has it
  int indent = -1;        // -1: the line is blank
  int depth = 0;          // brackets that are open before it
  int depth_after = 0;
  int section = 0;         // the level of the heading or [section] that it is; 0: none
  bool in_string = false;  // it begins inside a string, or a fenced block of Markdown
  bool continued = false;  // the line before it ends with a backslash

  // Without the blanks around it; the second also without its comment.
  [[nodiscard]] std::string_view trimmed() const;
  [[nodiscard]] std::string_view statement() const;
};
using LineSpan = std::span<const SourceLine>;

class SourceLines {
 public:
  // `text` outlives it.
  SourceLines(std::string_view path, std::string_view text);
  SourceLines(const SourceLines&) = delete;
  SourceLines& operator=(const SourceLines&) = delete;

  [[nodiscard]] LineSpan lines() const { return lines_; }

 private:
  std::string code_;
  std::vector<SourceLine> lines_;
};

// The lines are neighbours in one text.
[[nodiscard]] std::string_view text_of(LineSpan lines);
[[nodiscard]] std::string_view without_blanks(std::string_view text);
// The language, but data for the text files that hold settings or lists, such as CMakeLists.txt.
[[nodiscard]] Language format_of(std::string_view path);

}  // namespace ez::agents::checks
