// std::from_chars for a double, which the standard library of macOS does not have. Pure.
#pragma once

#include <charconv>

namespace ez {

[[nodiscard]] std::from_chars_result read_double(const char* first, const char* last, double& number);

// The same by the C library, which read_double() is there. ez never leaves the locale "C".
[[nodiscard]] std::from_chars_result read_double_by_strtod(const char* first, const char* last,
                                                           double& number);

}  // namespace ez
