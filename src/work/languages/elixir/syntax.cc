#include "languages/syntax/syntax.h"

namespace ez::languages::elixir {

std::span<const Syntax> syntaxes() {
  static constexpr Syntax kAll[] = {
      {.name = "Elixir",
       .extensions = "ex exs",
       .grammar = "elixir",
       .queries = "elixir/",
       .test_signs = R"(test|property)",
       .doctests = Doctests::kPromptAbove,
       .strings = "string charlist sigil quoted_atom"},
  };
  return kAll;
}

}  // namespace ez::languages::elixir
