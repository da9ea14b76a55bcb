#include "languages/syntax/syntax.h"

namespace ez::languages::zig {

std::span<const Syntax> syntaxes() {
  static constexpr Syntax kAll[] = {
      {.name = "Zig",
       .extensions = "zig",
       .grammar = "zig",
       .queries = "zig/",
       .test_signs = R"(test)",
       .strings = "string multiline_string character"},
  };
  return kAll;
}

}  // namespace ez::languages::zig
