// One version of a source file, reduced to what a test could notice: without comments, docstrings, layout,
// imports, type annotations and the tests inside it. Without a grammar, each line but a comment is code.
// Pure.
#pragma once

#include <string>
#include <vector>

#include "checks/reading/word_set.h"
#include "languages/syntax/structure.h"

namespace ez::agents::checks {

using languages::LineRange;

class ProgramText {
 public:
  enum class Kind { kInert, kImport, kCode, kTest };  // a line with several is the last of them
  // A function or a class, with the comments and decorators above it.
  struct Block {
    std::string name;
    LineRange lines;
    std::size_t body = 0;  // of a function that can get a stub and does anything: its first statement
  };

  ProgramText(std::string_view path, std::string text);

  // As Tree::problem().
  [[nodiscard]] std::string_view problem() const { return problem_; }
  [[nodiscard]] std::size_t size() const { return lines_.size(); }
  [[nodiscard]] Kind kind(std::size_t line) const { return lines_[line].kind; }
  [[nodiscard]] std::string_view text(LineRange range) const;
  // Equal for ranges that differ only in what no test notices; empty when there is no code.
  [[nodiscard]] std::string meaning(LineRange range) const;
  // Of its code and imports, without keywords.
  [[nodiscard]] WordSet names(LineRange range) const;
  // Without the lines at its ends that have no code.
  [[nodiscard]] LineRange trimmed(LineRange range) const;
  // In the order in which they begin.
  [[nodiscard]] const std::vector<Block>& blocks() const { return blocks_; }
  // The innermost one; null: none.
  [[nodiscard]] const Block* block_around(LineRange range) const;

 private:
  struct Line {
    std::size_t offset = 0;
    Kind kind = Kind::kInert;
    std::string code = "";  // its tokens, after a tab for each level where indentation has a meaning
    std::string names = "";
  };
  [[nodiscard]] std::size_t line_at(std::size_t offset) const;
  void read_plain_lines();
  void read_tokens(const languages::Structure& structure);
  [[nodiscard]] std::size_t first_statement(const languages::Structure& structure,
                                            const languages::Definition& function) const;
  void find_blocks(const languages::Structure& structure);

  std::string text_;
  std::string_view problem_;
  std::vector<Line> lines_;
  std::vector<Block> blocks_;
};

// The stub to put before that line, which is the `body` of a block.
[[nodiscard]] std::string early_return(std::string_view path, const ProgramText& program, std::size_t line);

}  // namespace ez::agents::checks
