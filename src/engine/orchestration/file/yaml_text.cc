#include "orchestration/file/yaml_text.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/formatted.h"
#include "base/json.h"
#include "base/split.h"
#include "base/utf8.h"
#include "config/source_tree.h"
#include "config/text.h"

namespace ez::orchestration {
namespace {

// JSON leaves these unescaped, but YAML refuses them or reads them as line ends.
bool needs_yaml_escape(std::uint32_t point) {
  return (point >= 0x7F && point < 0xA0) || point == 0x2028 || point == 0x2029 || point == 0xFEFF ||
         (point >= kReplacementCharacter && point <= 0xFFFF);
}

bool needs_no_quotes(std::string_view text) {
  return !text.empty() && is_alphanumeric_or(text.substr(0, 1), "_./($") && !text.ends_with(' ') &&
         !text.ends_with(':') && text.find(": ") == text.npos && text.find(" #") == text.npos &&
         std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~'; });
}

std::string yaml_scalar(const Value& value, bool compact) {
  if (value.is_string() &&
      (compact ? needs_no_quotes(value.as_string()) : config::is_name(value.as_string())) &&
      config::plain_scalar_value(value.as_string()) == value)
    return value.as_string();
  const std::string json = to_json(value);
  std::string out;
  for (std::string_view rest = json; !rest.empty();) {
    if (const std::uint32_t point = take_code_point(rest); needs_yaml_escape(point)) {
      out += formatted("\\u{:04x}", point);
    } else {
      append_utf8(out, point);
    }
  }
  return out;
}

bool fits_literal_block(std::string_view text) {
  if (text.find('\n') == text.npos || text.find_first_of(" \t\n") == 0 || text.ends_with("\n\n"))
    return false;
  while (!text.empty()) {
    const std::uint32_t point = take_code_point(text);
    if ((point < ' ' && point != '\n' && point != '\t') || needs_yaml_escape(point)) return false;
  }
  return true;
}

// Empty: it is no short list of words.
std::string yaml_word_list(const Value& value) {
  constexpr std::size_t kWidest = 140;
  if (!value.is_list()) return "";
  std::string line;
  for (const Value& item : value.as_list()) {
    if (!item.is_string() || item.as_string().find(' ') != std::string::npos) return "";
    line += (line.empty() ? "" : ", ") + yaml_scalar(item, is_alphanumeric_or(item.as_string(), "_./-"));
  }
  return line.size() > kWidest ? "" : "[" + line + "]";
}

void append_yaml_node(std::string& out, const Value& value, const std::string& indent,
                      const YamlStyle& style);

// The first key continues the current line.
void append_yaml_members(std::string& out, Value::Map members, const std::string& indent,
                         const YamlStyle& style) {
  std::ranges::stable_sort(
      members, {}, [&](const auto& member) { return std::ranges::find(style.first_keys, member.first); });
  for (const auto& [key, member] : members) {
    out += (out.ends_with('\n') ? indent : "") + yaml_scalar(key, style.compact) + ":";
    append_yaml_node(out, member, indent + "  ", style);
  }
}

// After the colon of its key, or the dash of its item.
void append_yaml_node(std::string& out, const Value& value, const std::string& indent,
                      const YamlStyle& style) {
  if (value.is_map() && !value.as_map().empty()) {
    out += out.ends_with('-') ? ' ' : '\n';
    append_yaml_members(out, value.as_map(), indent, style);
  } else if (const std::string words = style.compact ? yaml_word_list(value) : ""; !words.empty()) {
    out += " " + words + "\n";
  } else if (value.is_list() && !value.as_list().empty()) {
    out += '\n';
    for (const Value& item : value.as_list())
      append_yaml_node(out += indent + "-", item, indent + "  ", style);
  } else if (value.is_string() && fits_literal_block(value.as_string())) {
    out += value.as_string().ends_with('\n') ? " |\n" : " |-\n";
    for (const std::string_view line : split_ended<std::string_view>(value.as_string(), '\n'))
      out.append(line.empty() ? "" : indent).append(line) += '\n';
  } else {
    out += " " + yaml_scalar(value, style.compact) + "\n";
  }
}

}  // namespace

std::string yaml_text(const Value& map, const YamlStyle& style) {
  std::string out;
  append_yaml_members(out, map.as_map(), "", style);
  return out;
}

}  // namespace ez::orchestration
