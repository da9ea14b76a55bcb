#include "languages/syntax/syntax.h"

namespace ez::languages::php {

std::span<const Syntax> syntaxes() {
  static constexpr Syntax kAll[] = {
      {.name = "PHP", .extensions = "php"},
  };
  return kAll;
}

}  // namespace ez::languages::php
