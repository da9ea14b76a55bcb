#include "base/foreign_json.h"

#include <charconv>

#include "base/utf8.h"

namespace ez {
namespace {

constexpr std::size_t kEscapeBytes = 6;  // \uXXXX

// The code unit of the escape at `at`; nothing when there is none.
std::optional<std::uint32_t> code_unit(std::string_view text, std::size_t at) {
  if (at + kEscapeBytes > text.size() || text[at] != '\\' || text[at + 1] != 'u') return std::nullopt;
  std::uint32_t unit = 0;
  const char* digits = text.data() + at + 2;
  const auto [stop, status] = std::from_chars(digits, digits + 4, unit, 16);
  if (status != std::errc() || stop != digits + 4) return std::nullopt;
  return unit;
}

bool is_high(std::uint32_t unit) { return unit >= 0xD800 && unit < 0xDC00; }
bool is_low(std::uint32_t unit) { return unit >= 0xDC00 && unit <= 0xDFFF; }

}  // namespace

std::optional<std::string> mended_json(std::string_view text) {
  std::string out;
  std::size_t copied = 0;
  const auto replace = [&](std::size_t from, std::size_t size, std::string_view with) {
    out.append(text.substr(copied, from - copied)).append(with);
    copied = from + size;
  };
  std::size_t at = 0;
  while (at < text.size()) {
    const auto byte = static_cast<unsigned char>(text[at]);
    if (byte == '\\') {
      const std::optional<std::uint32_t> unit = code_unit(text, at);
      if (!unit) {
        at += 2;  // with what it escapes
      } else if (!is_surrogate(*unit)) {
        at += kEscapeBytes;
      } else if (is_high(*unit) && is_low(code_unit(text, at + kEscapeBytes).value_or(0))) {
        at += 2 * kEscapeBytes;
      } else {
        replace(at, kEscapeBytes, "\\ufffd");
        at += kEscapeBytes;
      }
    } else if (byte < 0x80) {
      ++at;
    } else if (const std::size_t size = utf8_sequence_length(text.substr(at)); size != 0) {
      at += size;
    } else {
      replace(at, 1, "\xEF\xBF\xBD");
      ++at;
    }
  }
  if (copied == 0) return std::nullopt;
  out.append(text.substr(copied));
  return out;
}

Result<Value> parse_foreign_json(std::string_view text, const JsonLimits& limits) {
  Result<Value> parsed = parse_json(text, limits);
  if (parsed.ok() || parsed.error().code() != Code::JsonInvalid) return parsed;
  const std::optional<std::string> mended = mended_json(text);
  return mended ? parse_json(*mended, limits) : parsed;
}

}  // namespace ez
