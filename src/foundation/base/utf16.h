// UTF-16, as some Windows programs save text, to and from UTF-8. A byte order mark is a character like any
// other here. What is not well formed gives U+FFFD. Pure.
#pragma once

#include <string>
#include <string_view>

namespace ez {

[[nodiscard]] std::string from_utf16(std::string_view bytes, bool big_endian);
[[nodiscard]] std::string to_utf16(std::string_view text, bool big_endian);

}  // namespace ez
