// Text in the columns of a terminal, as std::format measures it: East Asian characters and emoji take two,
// and a letter with its combining marks is never divided. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace ez {

[[nodiscard]] std::size_t columns_of(std::string_view text);
// The longest start of the text that takes at most `width` columns.
[[nodiscard]] std::string_view first_columns(std::string_view text, std::size_t width);
// At most `width` columns, the last an ellipsis when something was cut.
[[nodiscard]] std::string fitted(std::string_view text, std::size_t width);
// Filled with blanks to `width` columns.
[[nodiscard]] std::string padded(std::string_view text, std::size_t width);

}  // namespace ez
