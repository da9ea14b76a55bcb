// Decodes a file that may have a byte order mark, the line ends of Windows, or UTF-16. Pure.
#pragma once

#include <string>

namespace ez {

// In UTF-8 without a mark, lines ending with LF. Bytes that are no text stay as they are.
[[nodiscard]] std::string as_text(std::string bytes);

}  // namespace ez
