#include "languages/syntax/syntax.h"

namespace ez::languages::javascript {

std::span<const Syntax> syntaxes() {
  // The first argument has to be a text, which it is not in `test(value)`.
  static constexpr std::string_view kTestSigns =
      R"((^|[^.\w]|\b(Deno|QUnit|t|tap)\.)([xf]?it|x?test|specify))"
      R"(((\.\w+)*\s*[`<]|(\.\w+)+\s*\(|\s*\([^,)]*["'`+|&?(/]))";
  static constexpr Syntax kAll[] = {
      {.name = "JavaScript",
       .extensions = "js jsx mjs cjs",
       .grammar = "javascript",
       .queries = "javascript/",
       .test_signs = kTestSigns,
       .interpreters = "node",
       .assertions_have_common_names = true,
       .strings = "string template_string regex",
       .stub = "if (Math.PI) return undefined;\n"},
      {.name = "TypeScript",
       .extensions = "ts mts cts",
       .grammar = "typescript",
       .queries = "javascript/ javascript/typescript_",
       .test_signs = kTestSigns,
       .assertions_have_common_names = true,
       .strings = "string template_string regex",
       .stub = "if (Math.PI) return undefined as never;\n"},
      {.name = "TSX",
       .extensions = "tsx",
       .grammar = "tsx",
       .queries = "javascript/ javascript/typescript_",
       .test_signs = kTestSigns,
       .assertions_have_common_names = true,
       .strings = "string template_string regex",
       .stub = "if (Math.PI) return undefined as never;\n"},
      {.name = "Components", .extensions = "vue svelte"},
  };
  return kAll;
}

}  // namespace ez::languages::javascript
