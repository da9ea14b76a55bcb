// The language of a file by its name, as far as it matters for finding tests in it. Pure.
#pragma once

#include <string_view>

namespace ez::agents::checks {

enum class Language {
  kData,
  kProse,  // may have Python's doctests
  kRust,
  kPython,
  kJavaScript,  // and TypeScript
  kGo,
  kC,     // and C++, and others with its comments and strings
  kJava,  // and Kotlin, Groovy, Scala, C# and Swift: annotations say what is a test
  kZig,
  kD,
  kRuby,  // and Elixir: blocks close with `end`
  kShell,
  kOther,  // a program
};

[[nodiscard]] Language language_of(std::string_view path);
[[nodiscard]] inline bool is_program(Language language) {
  return language != Language::kData && language != Language::kProse;
}

}  // namespace ez::agents::checks
