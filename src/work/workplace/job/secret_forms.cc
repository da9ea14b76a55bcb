#include "workplace/job/secret_forms.h"

#include <algorithm>
#include <cctype>

#include "base/ascii.h"
#include "base/base64.h"
#include "base/json.h"
#include "base/utf8.h"

namespace ez::agents {
namespace {

using Forms = std::set<std::string>;

constexpr std::size_t kMinMaskedLine = 20;
constexpr std::string_view kHexAlphabets[] = {"0123456789abcdef", "0123456789ABCDEF"};

std::string hex_byte(std::uint32_t byte, std::string_view digits) {
  return {digits[(byte >> 4) & 15], digits[byte & 15]};
}

void add_base64_forms(std::string_view value, Forms& forms) {
  const auto add = [&forms](const std::string& text) {
    forms.insert(text);
    forms.insert(replace_all(replace_all(text, "+", "-"), "/", "_"));
  };
  add(to_base64(value));
  // Behind 0, 1 or 2 other bytes: the digits all of whose six bits come from the value.
  for (std::size_t shift = 0; shift < 3; ++shift) {
    const std::size_t first = (shift * 8 + 5) / 6;
    const std::size_t end = (shift + value.size()) * 8 / 6;
    add(to_base64(std::string(shift, '\0').append(value)).substr(first, end - first));
  }
}

void add_url_forms(std::string_view value, std::string_view digits, Forms& forms) {
  // What encoders leave alone: RFC 3986, Python's quote(), JavaScript's encodeURIComponent(), HTML forms.
  for (const std::string_view kept : {"-._~", "-._~/", "-._~!*'()", "-._*"}) {
    std::string text;
    for (const char c : value) {
      const auto byte = static_cast<unsigned char>(c);
      const bool stays = std::isalnum(byte) != 0 || kept.find(c) != std::string_view::npos;
      text += stays ? std::string(1, c) : "%" + hex_byte(byte, digits);
    }
    forms.insert(replace_all(text, "%20", "+"));
    forms.insert(std::move(text));
  }
}

std::string json_escaped(std::string_view value) {
  std::string text;
  append_json_string(text, value);
  return text.substr(1, text.size() - 2);
}

std::string with_unicode_escapes(std::string_view text, bool (*is_escaped)(std::uint32_t)) {
  const auto unit = [](std::uint32_t bits) {
    return "\\u" + hex_byte(bits >> 8, kHexAlphabets[0]) + hex_byte(bits, kHexAlphabets[0]);
  };
  std::string out;
  while (!text.empty()) {
    const std::uint32_t point = take_code_point(text);
    if (!is_escaped(point)) {
      append_utf8(out, point);
    } else if (point < 0x10000) {
      out += unit(point);
    } else {
      out += unit(0xD800 + ((point - 0x10000) >> 10)) + unit(0xDC00 + (point & 0x3FF));
    }
  }
  return out;
}

void add_json_forms(std::string_view value, Forms& forms) {
  const std::string plain = json_escaped(value);
  const std::string python = with_unicode_escapes(plain, [](std::uint32_t c) { return c > 0x7F; });
  const std::string php = replace_all(python, "/", "\\/");
  const std::string go =
      with_unicode_escapes(plain, [](std::uint32_t c) { return c == '<' || c == '>' || c == '&'; });
  for (const std::string& text : {plain, python, php, go}) {
    forms.insert(text);
    forms.insert(json_escaped(text));
  }
}

void add_line_forms(std::string_view value, Forms& forms) {
  while (!value.empty()) {
    const std::size_t end = std::min(value.find('\n'), value.size() - 1) + 1;
    const std::string_view line = strip(value.substr(0, end));
    if (line.size() >= kMinMaskedLine && !line.starts_with("-----")) forms.emplace(line);  // not PEM's frame
    value.remove_prefix(end);
  }
}

}  // namespace

std::string replace_all(std::string_view text, std::string_view what, std::string_view with) {
  std::string out;
  for (std::size_t at = text.find(what); at != std::string_view::npos; at = text.find(what)) {
    out.append(text.substr(0, at)).append(with);
    text.remove_prefix(at + what.size());
  }
  return out.append(text);
}

Forms secret_forms(std::string_view value) {
  if (strip(value).size() >= kMinMaskedBytes) value = strip(value);
  if (value.size() < kMinMaskedBytes) return {};
  Forms forms{std::string(value), replace_all(value, "'", "'\\''")};
  add_base64_forms(value, forms);
  add_json_forms(value, forms);
  add_line_forms(value, forms);
  for (const std::string_view digits : kHexAlphabets) {
    add_url_forms(value, digits, forms);
    std::string hex;
    for (const char c : value) hex += hex_byte(static_cast<unsigned char>(c), digits);
    forms.insert(std::move(hex));
  }
  return forms;
}

}  // namespace ez::agents
