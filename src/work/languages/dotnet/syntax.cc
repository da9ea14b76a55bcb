#include "languages/syntax/syntax.h"

namespace ez::languages::dotnet {

std::span<const Syntax> syntaxes() {
  static constexpr Syntax kAll[] = {
      {.name = "C#",
       .extensions = "cs",
       .grammar = "c_sharp",
       .queries = "dotnet/",
       .test_signs = R"(Test|Fact\b|Theory)",
       .strings = "string_literal verbatim_string_literal raw_string_literal character_literal "
                  "interpolated_string_expression",
       .crash = "if (true) throw new System.Exception();"},
      {.name = "F#", .extensions = "fs", .indentation_matters = true},
  };
  return kAll;
}

}  // namespace ez::languages::dotnet
