#include "languages/syntax/syntax.h"

namespace ez::languages::swift {

std::span<const Syntax> syntaxes() {
  static constexpr Syntax kAll[] = {
      {.name = "Swift",
       .extensions = "swift",
       .grammar = "swift",
       .queries = "swift/",
       .test_signs = R"(Test)",
       .strings = "line_string_literal multi_line_string_literal raw_string_literal regex_literal"},
  };
  return kAll;
}

}  // namespace ez::languages::swift
