#include "languages/syntax/syntax.h"

namespace ez::languages::python {

std::span<const Syntax> syntaxes() {
  static constexpr Syntax kAll[] = {
      {.name = "Python",
       .extensions = "py pyx",
       .grammar = "python",
       .queries = "python/",
       .strings = "string",
       .indentation_matters = true},
  };
  return kAll;
}

}  // namespace ez::languages::python
