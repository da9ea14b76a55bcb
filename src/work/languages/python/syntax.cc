#include "languages/syntax/syntax.h"

namespace ez::languages::python {

std::span<const Syntax> syntaxes() {
  static constexpr Syntax kAll[] = {
      {.name = "Python",
       .extensions = "py pyx",
       .grammar = "python",
       .queries = "python/",
       .test_signs = R"(def\s+test|fixture|doctest\.|testmod|test\.main)",
       .interpreters = "python python3",
       .doctests = Doctests::kPromptInside,
       .assertions_have_common_names = true,
       .strings = "string",
       .indentation_matters = true,
       .stub = "if __name__:\n    return None  # type: ignore\n",
       .caches_by_second = true},
  };
  return kAll;
}

}  // namespace ez::languages::python
