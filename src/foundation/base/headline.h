// The title of a text that a person has written. Pure.
#pragma once

#include <string>
#include <string_view>

namespace ez {

// Its first line that has words, after any front matter and without the marks of a heading.
[[nodiscard]] std::string headline_of(std::string_view text);

}  // namespace ez
