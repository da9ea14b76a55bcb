#include "languages/syntax/syntax.h"

namespace ez::languages::rust {

std::span<const Syntax> syntaxes() {
  static constexpr Syntax kAll[] = {
      {.name = "Rust",
       .extensions = "rs",
       .grammar = "rust",
       .queries = "rust/",
       .test_signs = R"(#\[[^]]*(test|quickcheck)|\bmod\s)",
       .doctests = Doctests::kFenced,
       .assertions_have_common_names = true,
       .strings = "string_literal raw_string_literal char_literal",
       .crash = "if true { panic!() };"},
  };
  return kAll;
}

}  // namespace ez::languages::rust
