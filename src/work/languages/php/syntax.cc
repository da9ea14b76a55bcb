#include "languages/syntax/syntax.h"

namespace ez::languages::php {

std::span<const Syntax> syntaxes() {
  static constexpr Syntax kAll[] = {
      {.name = "PHP",
       .extensions = "php",
       .grammar = "php",
       .queries = "php/",
       .test_signs = R"((?m)Test|@test\b|^\s*(it|test|arch)\()",
       .interpreters = "php",
       .strings = "string encapsed_string heredoc nowdoc shell_command_expression",
       .crash = "if (true) throw new \\Error();"},
  };
  return kAll;
}

}  // namespace ez::languages::php
