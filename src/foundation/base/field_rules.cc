#include "base/field_rules.h"

#include <algorithm>

#include "base/sha256.h"

namespace ez {

std::string text_problem(std::string_view text, std::size_t max_bytes) {
  if (text.size() > max_bytes)
    return "has " + std::to_string(text.size()) + " bytes; at most " + std::to_string(max_bytes) +
           " are allowed";
  if (text.find('\0') != std::string_view::npos) return "must not contain the character U+0000";
  return {};
}

std::string line_problem(std::string_view text, std::size_t max_bytes) {
  const bool control = std::any_of(text.begin(), text.end(), [](char c) {
    return static_cast<unsigned char>(c) < 0x20 || static_cast<unsigned char>(c) == 0x7f;
  });
  std::string problem = text_problem(text, max_bytes);
  if (problem.empty() && control) problem = "must not contain control characters";
  return problem;
}

std::string sha256_problem(std::string_view text) {
  if (is_sha256_hex(text)) return {};
  return "must be a SHA-256 in 64 lower-case hexadecimal digits";
}

std::string no_string(Value::Kind kind) { return "must be a string, not " + std::string(kind_name(kind)); }

std::string no_such_integer(std::int64_t least, std::int64_t most) {
  return "must be an integer from " + std::to_string(least) + " to " + std::to_string(most);
}

std::string too_many(std::size_t count, std::size_t max_items) {
  return "has " + std::to_string(count) + " elements; at most " + std::to_string(max_items) + " are allowed";
}

std::string_view utf8_prefix(std::string_view text, std::size_t max_bytes) {
  if (text.size() <= max_bytes) return text;
  // Step back over at most three continuation bytes to the start of the sequence that the cut falls into.
  std::size_t end = max_bytes;
  while (end > 0 && max_bytes - end < 4 && (static_cast<unsigned char>(text[end]) & 0xC0) == 0x80) --end;
  return text.substr(0, max_bytes - end < 4 ? end : max_bytes);
}

}  // namespace ez
