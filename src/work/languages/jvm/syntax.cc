#include "languages/syntax/syntax.h"

namespace ez::languages::jvm {

std::span<const Syntax> syntaxes() {
  static constexpr Syntax kAll[] = {
      {.name = "Java",
       .extensions = "java",
       .grammar = "java",
       .queries = "jvm/java_",
       .test_signs = R"(Test|@Theory)",
       .assertions_have_common_names = true,
       .strings = "string_literal character_literal",
       .crash = "if (true) throw new java.lang.Error();"},
      {.name = "Kotlin",
       .extensions = "kt kts",
       .grammar = "kotlin",
       .queries = "jvm/kotlin_",
       .test_signs = R"(Test|Spec)",
       .strings = "string_literal multiline_string_literal character_literal",
       .crash = "if (true) throw kotlin.Error();"},
      {.name = "Scala",
       .extensions = "scala",
       .grammar = "scala",
       .queries = "jvm/scala_",
       .test_signs = R"(Test|Spec|Suite)",
       .strings = "string interpolated_string character_literal",
       .indentation_matters = true},
      {.name = "Groovy", .extensions = "groovy"},
  };
  return kAll;
}

}  // namespace ez::languages::jvm
