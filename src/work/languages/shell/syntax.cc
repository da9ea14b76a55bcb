#include "languages/syntax/syntax.h"

namespace ez::languages::shell {

std::span<const Syntax> syntaxes() {
  static constexpr Syntax kAll[] = {
      {.name = "Shell",
       .extensions = "sh bash bats zsh",
       .grammar = "bash",
       .queries = "shell/",
       .test_signs = R"(@test)",
       .interpreters = "sh bash dash bats",
       .strings = "string raw_string ansi_c_string heredoc_body"},
  };
  return kAll;
}

}  // namespace ez::languages::shell
