#include "jobs/workflow_text.h"

#include <algorithm>
#include <cstdio>

#include "base/json.h"
#include "base/split.h"
#include "base/utf8.h"
#include "config/source_tree.h"
#include "config/text.h"

namespace ez::jobs {
namespace {

// The others follow by name.
constexpr std::string_view kFirstKeys[] = {"name",  "edit", "id",     "type",       "description",
                                           "title", "text", "inputs", "repository", "dependencies"};

// JSON leaves these unescaped, but YAML refuses them or reads them as line ends.
bool needs_yaml_escape(std::uint32_t point) {
  return (point >= 0x7F && point < 0xA0) || point == 0x2028 || point == 0x2029 || point == 0xFEFF ||
         (point >= kReplacementCharacter && point <= 0xFFFF);
}

std::string scalar_text(const Value& value) {
  if (value.is_string() && config::is_name(value.as_string()) &&
      config::plain_scalar_value(value.as_string()) == value)
    return value.as_string();
  const std::string json = to_json(value);
  std::string out;
  for (std::string_view rest = json; !rest.empty();) {
    if (const std::uint32_t point = take_code_point(rest); needs_yaml_escape(point)) {
      char escape[16];
      std::snprintf(escape, sizeof escape, "\\u%04x", point);
      out += escape;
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

void append_node(std::string& out, const Value& value, const std::string& indent);

// The first key continues the current line.
void append_members(std::string& out, Value::Map members, const std::string& indent) {
  std::ranges::stable_sort(members, {},
                           [](const auto& member) { return std::ranges::find(kFirstKeys, member.first); });
  for (const auto& [key, member] : members) {
    out += (out.ends_with('\n') ? indent : "") + scalar_text(key) + ":";
    append_node(out, member, indent + "  ");
  }
}

// After the colon of its key, or the dash of its item.
void append_node(std::string& out, const Value& value, const std::string& indent) {
  if (value.is_map() && !value.as_map().empty()) {
    out += out.ends_with('-') ? ' ' : '\n';
    append_members(out, value.as_map(), indent);
  } else if (value.is_list() && !value.as_list().empty()) {
    out += '\n';
    for (const Value& item : value.as_list()) append_node(out += indent + "-", item, indent + "  ");
  } else if (value.is_string() && fits_literal_block(value.as_string())) {
    out += value.as_string().ends_with('\n') ? " |\n" : " |-\n";
    for (const std::string_view line : split_ended<std::string_view>(value.as_string(), '\n'))
      out.append(line.empty() ? "" : indent).append(line) += '\n';
  } else {
    out += " " + scalar_text(value) + "\n";
  }
}

}  // namespace

std::string workflow_text(const Value& workflow) {
  std::string out;
  append_members(out, workflow.as_map(), "");
  return out;
}

}  // namespace ez::jobs
