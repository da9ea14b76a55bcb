#include "languages/syntax/syntax.h"

namespace ez::languages::go {

std::span<const Syntax> syntaxes() {
  static constexpr Syntax kAll[] = {
      {.name = "Go",
       .extensions = "go",
       .grammar = "go",
       .queries = "go/",
       .test_signs = R"(\b[XPF]?(It|Specify)\()",
       .assertions_have_common_names = true,
       .strings = "interpreted_string_literal raw_string_literal rune_literal",
       .refuses_unused_imports = true,
       .crash = "if true { panic(0) };"},
  };
  return kAll;
}

}  // namespace ez::languages::go
