#include "orchestration/file/lookalikes.h"

#include <algorithm>
#include <array>
#include <string>

#include "base/ascii.h"
#include "base/utf8.h"

namespace ez::orchestration {
namespace {

struct Sign {
  std::string_view bytes;
  std::string_view name;
  std::string_view meant;
};

constexpr std::array<Sign, 7> kBlanks{{{"\xC2\xA0", "a no-break space (U+00A0)", "a blank"},
                                       {"\xE2\x80\xAF", "a narrow no-break space (U+202F)", "a blank"},
                                       {"\xE2\x80\x82", "an en space (U+2002)", "a blank"},
                                       {"\xE2\x80\x83", "an em space (U+2003)", "a blank"},
                                       {"\xE2\x80\x89", "a thin space (U+2009)", "a blank"},
                                       {"\xE2\x80\x8B", "a zero-width space (U+200B)", "nothing"},
                                       {"\xE3\x80\x80", "an ideographic space (U+3000)", "a blank"}}};
constexpr std::array<Sign, 6> kDashes{{{"\xE2\x80\x93", "an en dash (U+2013)", "`-`"},
                                       {"\xE2\x80\x94", "an em dash (U+2014)", "`-`"},
                                       {"\xE2\x88\x92", "a minus sign (U+2212)", "`-`"},
                                       {"\xE2\x80\x90", "a hyphen (U+2010)", "`-`"},
                                       {"\xE2\x80\x91", "a no-break hyphen (U+2011)", "`-`"},
                                       {"\xE2\x80\xA2", "a bullet (U+2022)", "`-`"}}};
constexpr std::array<Sign, 4> kQuotes{{{"\xE2\x80\x9C", "a typographic quote (U+201C)", "`\"`"},
                                       {"\xE2\x80\x9E", "a typographic quote (U+201E)", "`\"`"},
                                       {"\xE2\x80\x98", "a typographic quote (U+2018)", "`'`"},
                                       {"\xC2\xAB", "a typographic quote (U+00AB)", "`\"`"}}};
constexpr std::array<Sign, 1> kColons{{{"\xEF\xBC\x9A", "a full-width colon (U+FF1A)", "`:` and a blank"}}};

template <std::size_t N>
const Sign* sign_at(const std::array<Sign, N>& signs, std::string_view text) {
  const auto found = std::find_if(signs.begin(), signs.end(),
                                  [&](const Sign& sign) { return text.starts_with(sign.bytes); });
  return found == signs.end() ? nullptr : &*found;
}

bool is_key_letter(char c) { return is_letter_or_digit(c) || c == '_' || c == '-'; }

// Where the value of `key: value` begins, behind the colon; npos: the line has no key.
std::size_t after_key(std::string_view line, std::size_t at) {
  const std::size_t begin = at;
  while (at < line.size() && is_key_letter(line[at])) ++at;
  return at > begin && at < line.size() && line[at] == ':' ? at + 1 : std::string_view::npos;
}

config::SourceError error_at(std::size_t number, std::string_view line, std::size_t at, const Sign& sign) {
  return {{static_cast<int>(number), static_cast<int>(count_code_points(line.substr(0, at))) + 1},
          std::string(sign.name) + " stands where YAML wants " + std::string(sign.meant),
          "It looks alike, and comes from a web page or a word processor: type it again.",
          false};
}

// Of one line outside of texts.
std::optional<config::SourceError> look_at(std::size_t number, std::string_view line) {
  std::size_t at = 0;
  const auto skip_blanks = [&]() -> const Sign* {
    while (at < line.size() && (line[at] == ' ' || line[at] == '\t')) ++at;
    return sign_at(kBlanks, line.substr(at));
  };
  if (const Sign* sign = skip_blanks()) return error_at(number, line, at, *sign);
  const std::string_view rest = line.substr(at);
  if (rest.empty() || rest[0] == '#') return std::nullopt;
  if (const Sign* sign = sign_at(kDashes, rest)) {
    const std::string_view next = rest.substr(sign->bytes.size());
    if (next.starts_with(' ') || sign_at(kBlanks, next) != nullptr) return error_at(number, line, at, *sign);
  }
  if (line[at] == '-') {
    ++at;
    if (const Sign* sign = skip_blanks()) return error_at(number, line, at, *sign);
  }
  std::size_t key_end = at;
  while (key_end < line.size() && is_key_letter(line[key_end])) ++key_end;
  if (key_end > at) {
    if (const Sign* sign = sign_at(kColons, line.substr(key_end)))
      return error_at(number, line, key_end, *sign);
  }
  const std::size_t value = after_key(line, at);
  if (value == std::string_view::npos) return std::nullopt;
  at = value;
  if (const Sign* sign = skip_blanks()) return error_at(number, line, at, *sign);
  if (const Sign* sign = sign_at(kQuotes, line.substr(at))) return error_at(number, line, at, *sign);
  return std::nullopt;
}

// `key: |` and `- >-` begin a text that goes on as long as lines are indented deeper.
bool begins_text(std::string_view line) {
  const std::size_t end = line.find_last_not_of(" \t\r");
  if (end == std::string_view::npos) return false;
  std::size_t at = end;
  while (at > 0 && (line[at] == '+' || line[at] == '-' || (line[at] >= '0' && line[at] <= '9'))) --at;
  return (line[at] == '|' || line[at] == '>') && at > 0 && line[at - 1] == ' ';
}

// Something above the first key that is no part of it: a title, the fence of a Markdown page.
std::optional<config::SourceError> look_above(std::size_t number, std::string_view line,
                                              std::string_view next) {
  const std::size_t end = line.find_last_not_of(" \t\r");
  const std::string_view text = line.substr(0, end == std::string_view::npos ? 0 : end + 1);
  const config::Position at{static_cast<int>(number), 1};
  if (text.starts_with("```") || text.starts_with("~~~"))
    return config::SourceError{at, "a fence of Markdown, not a part of the workflow",
                               "Remove the line, and the one at the end.", false};
  if (text.empty() || text.front() == ' ' || text.front() == '-' || text.front() == '{' ||
      text.front() == '%')
    return std::nullopt;
  if (text.find(": ") != std::string_view::npos || text.back() == ':') return std::nullopt;
  if (after_key(next, 0) == std::string_view::npos) return std::nullopt;
  return config::SourceError{at, "a title above the first key: YAML reads it as a part of the workflow",
                             "Write `# ` before it, or remove it; `name: nightly` names the workflow.",
                             false};
}

}  // namespace

std::optional<config::SourceError> find_lookalike(std::string_view source) {
  if (source.starts_with("\xEF\xBB\xBF")) source.remove_prefix(3);
  std::size_t number = 0;
  std::size_t text_indent = std::string_view::npos;  // of the line that began a text
  bool above = true;                                 // nothing but comments so far
  for (std::size_t at = 0; at < source.size();) {
    const std::size_t end = std::min(source.find('\n', at), source.size());
    const std::string_view line = source.substr(at, end - at);
    at = end + 1;
    ++number;
    const std::size_t indent = line.find_first_not_of(" \t\r");
    if (indent == std::string_view::npos) continue;
    if (text_indent != std::string_view::npos) {
      if (indent > text_indent) continue;
      text_indent = std::string_view::npos;
    }
    if (auto found = look_at(number, line)) return found;
    if (line[indent] == '#' || line.starts_with("---")) continue;
    if (above) {
      std::size_t next = at;
      while (next < source.size() && (source[next] == '\n' || source[next] == '\r')) ++next;
      const std::string_view rest = next < source.size() ? source.substr(next) : std::string_view();
      if (auto found = look_above(number, line, rest.substr(0, rest.find('\n')))) return found;
    }
    above = false;
    if (begins_text(line)) text_indent = indent;
  }
  return std::nullopt;
}

}  // namespace ez::orchestration
