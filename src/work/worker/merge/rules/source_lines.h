// The lines of a file as the merge rules see them. A program is read by its grammar. Data and prose are read
// by indentation, brackets and headings, since their parsers do not give the lines of an entry. Pure.
#pragma once

#include <map>
#include <span>
#include <string>
#include <vector>

#include "worker/merge/rules/merged_file.h"

namespace ez::languages {
class Structure;
}

namespace ez::agents::rules {

struct SourceLine {
  std::string_view text;  // with its line end
  std::string_view code;  // as long; comments are blanks, and each byte of a string is a quote
  int indent = -1;        // -1: the line is blank
  int depth = 0;          // brackets that are open before it
  int depth_after = 0;
  int section = 0;         // the level of the heading or [section] that it is; 0: none
  bool continues = false;  // it begins inside a string or a fenced block, or after a backslash
  bool decorates = false;  // it is a decorator or an attribute of what follows
  bool imports = false;    // an import begins here
  // In a program, of the whole lines from here that are independent of their neighbours:
  std::size_t entry_end = 0;    // 0: there are none
  std::string entry_name = "";  // empty: an import, which means twice no more than once
  int rank = 0;                 // lower imports come first

  // Without its comment and the blanks around it.
  [[nodiscard]] std::string_view statement() const;
  // It belongs to the definition below it: a comment or a decorator.
  [[nodiscard]] bool is_preamble() const { return decorates || (indent >= 0 && statement().empty()); }
};
using LineSpan = std::span<const SourceLine>;

class SourceLines {
 public:
  // `text` outlives it.
  SourceLines(const MergedFile& file, std::string_view text);
  SourceLines(const SourceLines&) = delete;
  SourceLines& operator=(const SourceLines&) = delete;

  [[nodiscard]] LineSpan lines() const { return lines_; }

 private:
  void split(FileSyntax syntax, std::string_view text);
  void mark_entries(const MergedFile& file, const languages::Structure& structure);

  std::string code_;
  std::vector<SourceLine> lines_;
};

// The lines are neighbours in one text.
[[nodiscard]] std::string_view text_of(LineSpan lines);
// The key, section or package that a line of data names; empty: none.
[[nodiscard]] std::string key_of(const MergedFile& file, std::string_view statement);
// For files without a parser: how often each key stands again under the same enclosing line.
[[nodiscard]] std::map<std::string, int> repeated_keys(const MergedFile& file, std::string_view text);

}  // namespace ez::agents::rules
