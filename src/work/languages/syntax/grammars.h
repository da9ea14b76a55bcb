// What the build makes of the languages' folders (cmake/EzGrammars.cmake).
#pragma once

#include <span>
#include <string_view>

#include "base/embedded_file.h"

struct TSLanguage;

namespace ez::languages {

// Null if no grammars.json has it.
[[nodiscard]] const TSLanguage* grammar_named(std::string_view name);
// Paths are like "python/tests.scm".
std::span<const EmbeddedFile> query_files();

}  // namespace ez::languages
