// What is wrong with the value of a field, in words that follow its name; empty: nothing. The rules of all
// who read JSON fields.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/value.h"

namespace ez {

// A text of at most max_bytes, without NUL.
[[nodiscard]] std::string text_problem(std::string_view text, std::size_t max_bytes);
// The same without any control character.
[[nodiscard]] std::string line_problem(std::string_view text, std::size_t max_bytes);
[[nodiscard]] std::string sha256_problem(std::string_view text);

// For a value of another kind, and for a number that is none of these.
[[nodiscard]] std::string no_string(Value::Kind kind);
[[nodiscard]] std::string no_such_integer(std::int64_t least, std::int64_t most);
[[nodiscard]] std::string too_many(std::size_t count, std::size_t max_items);

// The longest start of the text that has at most max_bytes and does not end inside a character.
[[nodiscard]] std::string_view utf8_prefix(std::string_view text, std::size_t max_bytes);

}  // namespace ez
