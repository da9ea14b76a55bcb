// The lines of a Markdown file as people save it: with any line ends, and with or without a byte order mark.
// Only headings, code blocks and comments are told apart. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace ez::orchestration::goals {

struct MarkdownLine {
  // kHidden: a comment, front matter, or the underline of a heading.
  enum class Kind : std::uint8_t { kText, kHeading, kFence, kCode, kClosingFence, kUnclosedFence, kHidden };

  Kind kind = Kind::kText;
  std::int64_t number = 0;  // from 1
  std::string_view text;    // without its end
  std::string_view end;     // LF, CR LF, CR or nothing
  std::string_view body;    // without blanks around it. Of a heading: its title. Of a fence: its language
  std::size_t indent = 0;   // in columns; a tab stop is every fourth
  std::size_t level = 0;    // of a heading
};

// The views point into `text`. The lines after a fence that is never closed are read as if it were not there.
[[nodiscard]] std::vector<MarkdownLine> markdown_lines(std::string_view text);

// As valid UTF-8 without control characters, and with spaces for no-break spaces.
[[nodiscard]] std::string plain_line(std::string_view text);
// The number of the first line with a zero byte, which UTF-16 and binary files have; 0: there is none.
[[nodiscard]] std::int64_t line_with_zero_byte(std::string_view text);
// Without spaces, tabs and no-break spaces at its ends.
[[nodiscard]] std::string_view without_blanks(std::string_view text);
// What follows a bullet or a number such as "1." or "1)". All of `body` when it has neither.
[[nodiscard]] std::string_view without_list_marker(std::string_view body);

}  // namespace ez::orchestration::goals
