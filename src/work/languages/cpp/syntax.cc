#include "languages/syntax/syntax.h"

namespace ez::languages::cpp {

std::span<const Syntax> syntaxes() {
  static constexpr Syntax kAll[] = {
      {.name = "C and C++",
       .extensions = "c cc cpp cxx cu h hh hpp hxx",
       .grammar = "cpp",
       .queries = "cpp/",
       .test_signs = R"(TEST|SCENARIO)",
       .strings = "string_literal raw_string_literal char_literal"},
      {.name = "Objective-C", .extensions = "m mm"},
  };
  return kAll;
}

}  // namespace ez::languages::cpp
