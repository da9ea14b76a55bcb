// One version of a source file, reduced to what a test could notice: without comments, docstrings, layout,
// imports, type annotations and the tests inside it. Like CodeText, it is no parser. Pure.
#pragma once

#include <string>
#include <vector>

#include "checks/reading/code_text.h"
#include "checks/reading/source_lines.h"

namespace ez::agents::checks {

// Counted from 0; `end` is not included.
struct LineRange {
  std::size_t begin = 0;
  std::size_t end = 0;
  [[nodiscard]] bool empty() const { return begin == end; }
};

class ProgramText {
 public:
  enum class Kind { kInert, kCode, kImport, kTest };
  // A function or a class, with the comments and decorators above it.
  struct Block {
    std::string name;
    LineRange lines;
    std::size_t body = 0;  // of a function of Python or JavaScript that does anything: its first statement
  };

  ProgramText(std::string_view path, std::string text);

  [[nodiscard]] std::size_t size() const { return lines_.size(); }
  [[nodiscard]] Kind kind(std::size_t line) const { return lines_[line].kind; }
  [[nodiscard]] std::string_view text(LineRange range) const;
  // Equal for ranges that differ only in what no test notices; empty when there is no code.
  [[nodiscard]] std::string meaning(LineRange range) const;
  // Without the lines at its ends that have no code.
  [[nodiscard]] LineRange trimmed(LineRange range) const;
  // In the order in which they begin.
  [[nodiscard]] const std::vector<Block>& blocks() const { return blocks_; }
  // The innermost one; null: none.
  [[nodiscard]] const Block* block_around(LineRange range) const;

 private:
  struct Line {
    std::size_t offset = 0;
    Kind kind = Kind::kCode;
    std::size_t level = 0;  // of the statement that begins here, where indentation has a meaning; else 0
  };
  [[nodiscard]] TextSpan span_of(LineRange range) const;
  void leave_out(LineRange range, Kind as);
  void leave_out_tests(std::string_view path);
  void leave_out_annotations(TextSpan signature);
  void read_statements(Language language, LineSpan source);
  [[nodiscard]] std::size_t body_after(std::size_t head, Language language, LineSpan source) const;
  void find_blocks(std::string_view path, Language language, LineSpan source);

  std::string text_;
  CodeText code_;
  std::vector<Line> lines_;
  std::vector<Block> blocks_;
};

}  // namespace ez::agents::checks
