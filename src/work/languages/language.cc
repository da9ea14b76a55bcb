#include "languages/language.h"

#include <string>
#include <utility>

namespace ez::agents::checks {

Language language_of(std::string_view path) {
  static constexpr std::pair<Language, std::string_view> kExtensions[] = {
      {Language::kProse, " md markdown rst txt doctest "},
      {Language::kRust, " rs "},
      {Language::kPython, " py pyx "},
      {Language::kJavaScript, " js jsx mjs cjs ts tsx mts cts vue svelte "},
      {Language::kGo, " go "},
      {Language::kC, " c cc cpp cxx cu h hh hpp hxx m mm php dart "},
      {Language::kJava, " java kt kts groovy scala cs swift "},
      {Language::kZig, " zig "},
      {Language::kD, " d "},
      {Language::kRuby, " rb ex exs cr "},
      {Language::kShell, " sh bash bats zsh "},
      {Language::kOther, " lua pl pm r R jl nim hs ml fs clj erl elm ps1 proto "}};
  const std::string_view name = path.substr(path.rfind('/') + 1);
  const std::size_t dot = name.rfind('.');
  if (dot == std::string_view::npos) return Language::kData;
  const std::string word = " " + std::string(name.substr(dot + 1)) + " ";
  for (const auto& [language, extensions] : kExtensions) {
    if (extensions.find(word) != std::string_view::npos) return language;
  }
  return Language::kData;
}

}  // namespace ez::agents::checks
