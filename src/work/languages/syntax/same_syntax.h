// Whether a change of a source file is one that a formatter makes. Pure.
#pragma once

#include <string_view>

namespace ez::languages {

// The two differ only in blanks between tokens, in trailing commas and in the quotes of plain strings.
// Comments count. False where either cannot be parsed.
[[nodiscard]] bool has_same_syntax(std::string_view path, std::string_view before, std::string_view after);
// Likewise, but comments and docstrings count only where a tool takes directives from them.
[[nodiscard]] bool has_same_code(std::string_view path, std::string_view before, std::string_view after);
// False if these hunks of a diff rule that out.
[[nodiscard]] bool may_have_same_syntax(std::string_view patch);

}  // namespace ez::languages
