// Texts as the graph keeps and shows them.
#pragma once

#include <string>
#include <string_view>

#include "base/value_members.h"

namespace ez::knowledge {

// At most so many bytes of valid UTF-8, without control characters other than the line break.
[[nodiscard]] std::string clean_text(std::string_view text, std::size_t max_bytes);
// The same on one line, with single spaces.
[[nodiscard]] std::string single_line(std::string_view text, std::size_t max_bytes);
// Its first 16 KiB without the secrets that this process knows, and without what has the shape of one.
[[nodiscard]] std::string without_secrets(std::string_view text);

}  // namespace ez::knowledge
