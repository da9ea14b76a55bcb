#include "languages/syntax/syntax.h"

namespace ez::languages::ruby {

std::span<const Syntax> syntaxes() {
  static constexpr Syntax kAll[] = {
      {.name = "Ruby",
       .extensions = "rb",
       .grammar = "ruby",
       .queries = "ruby/",
       .test_signs = R"((?m)def test_|^\s*[xf]?(it|test|specify|example|scenario)\b)",
       .interpreters = "ruby",
       .strings = "string heredoc_body regex subshell delimited_symbol",
       .crash = "raise if true;"},
  };
  return kAll;
}

}  // namespace ez::languages::ruby
