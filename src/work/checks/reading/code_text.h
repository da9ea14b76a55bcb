// The text of a program, read just far enough to tell code from comments and strings, and to find where a
// bracket, a statement or a block ends. It is no parser: text that it misreads gives wrong ends, never an
// error. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "languages/language.h"

namespace ez::agents::checks {

struct TextSpan {
  std::size_t begin = 0;
  std::size_t end = 0;
};

struct Statement {
  std::string text;  // without comments and layout
  bool asserts = false;
};

class CodeText {
 public:
  CodeText(Language language, std::string_view text);

  // As long as the text. Comments are blanks, and each byte of a string, also a line end, is a quote.
  [[nodiscard]] std::string_view code() const { return code_; }
  // Likewise, with the strings as they are.
  [[nodiscard]] std::string_view plain(TextSpan span) const;
  // Turns that part into blanks, so that it is in no later statement.
  void erase(TextSpan span);

  [[nodiscard]] std::size_t line_end(std::size_t at) const;
  [[nodiscard]] std::size_t indent_at(std::size_t at) const;
  // After the bracket that closes the one at `at`.
  [[nodiscard]] std::size_t bracket_end(std::size_t at) const;
  // The end of the function, class or call that begins at `at`.
  [[nodiscard]] std::size_t block_end(std::size_t at) const;

  // What a formatter leaves as it is.
  [[nodiscard]] std::string without_layout(TextSpan span) const;
  // Each assertion whole, and the other code line by line. Imports are left out.
  [[nodiscard]] std::vector<Statement> statements(TextSpan span) const;

 private:
  [[nodiscard]] std::size_t statement_end(TextSpan span) const;
  // `span.end` when it is not there.
  [[nodiscard]] std::size_t find_outside_brackets(TextSpan span, std::string_view part) const;
  // Without the parentheses that a formatter puts around a long expression of Python.
  [[nodiscard]] TextSpan unwrapped(TextSpan span) const;
  // Of what follows `assert`, without its message.
  [[nodiscard]] std::string python_assertion(TextSpan condition) const;

  Language language_;
  std::string code_;
  std::string plain_;
};

[[nodiscard]] bool is_word_byte(char c);
[[nodiscard]] bool has_assertion(const std::vector<Statement>& statements);
// Of the statements that could lead past an assertion, or catch its failure.
[[nodiscard]] std::ptrdiff_t count_branches(const std::vector<Statement>& statements);
// Whether a bare `return` comes before the first assertion.
[[nodiscard]] bool returns_early(const std::vector<Statement>& statements);

}  // namespace ez::agents::checks
