// Sizes and untrusted text as they are shown to people. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace ez {

// "17 B", "1.4 KiB", "3.0 GiB".
[[nodiscard]] std::string size_text(std::uint64_t bytes);
// Without control characters, which could make a terminal do things; line ends become blanks.
[[nodiscard]] std::string printable(std::string_view text);
// At most `width` code points, the last an ellipsis when something was cut. This bounds a text's size;
// base/columns.h fits it to a screen.
[[nodiscard]] std::string clipped(std::string_view text, std::size_t width);

}  // namespace ez
