// Text for people: durations, money, sizes, tables. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/columns.h"
#include "base/display_text.h"
#include "base/money_text.h"

namespace ez::cli {

// "850ms", "3.2s", "1m05s", "2h03m", "3d04h".
[[nodiscard]] std::string duration_text(std::int64_t ms);
// "2026-11-22T16:48:00.000Z" to milliseconds since 1970; 0 for anything else.
[[nodiscard]] std::int64_t parse_time(std::string_view text);
// "16:48:00" (UTC) of it.
[[nodiscard]] std::string clock_text(std::int64_t unix_ms);

// The start of the text that fits, which is removed from it.
std::string_view take_columns(std::string_view& text, std::size_t width, bool between_words);
// In new rows, as many in each as fit.
void add_key_hints(std::vector<std::string>& rows, const std::vector<std::string>& hints, std::size_t width);

// Its first `most` lines, printable and ended.
[[nodiscard]] std::string indented_lines(std::string_view text, const std::string& indent,
                                         std::size_t most = SIZE_MAX);

// Long lines broken between words. Code stays as it is: what is fenced, or indented by four or more.
[[nodiscard]] std::string word_wrapped(std::string_view text, std::size_t width);

// Columns as wide as their longest cell (the first row is the head), two blanks apart, no blanks at line
// ends.
[[nodiscard]] std::string table_text(const std::vector<std::vector<std::string>>& rows);

}  // namespace ez::cli
