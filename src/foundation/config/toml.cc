#include "config/toml.h"

#include <algorithm>
#include <sstream>
#include <string>

#define TOML_HEADER_ONLY 1
#define TOML_EXCEPTIONS 0
#define TOML_ENABLE_FORMATTERS 0
#define TOML_MAX_NESTED_VALUES 32
// Some invalid texts break an assertion of the parser just before it reports them. So its assertions must
// neither abort nor, as under NDEBUG, become assumptions of the optimiser.
#define TOML_ASSERT(condition) static_cast<void>(0)
#pragma push_macro("NDEBUG")
#undef NDEBUG
#include <toml++/toml.h>
#pragma pop_macro("NDEBUG")

namespace ez::config {
namespace {

constexpr std::size_t kMaxTomlBytes = 4 * 1024 * 1024;
constexpr std::size_t kMaxKeyDots = 512;

// The parser recurses for each part of a dotted key, without a limit. A key ends in its line, at = or ].
bool may_have_too_deep_key(std::string_view text) {
  std::size_t dots = 0;
  return std::ranges::any_of(text, [&](char c) {
    if (c == '\n') dots = 0;
    if (c == '.') ++dots;
    return (c == '=' || c == ']') && dots > kMaxKeyDots;
  });
}

Value from_toml(const toml::node& node) {
  if (const auto* table = node.as_table()) {
    Value::Map members;
    for (const auto& [key, member] : *table) members.emplace_back(key.str(), from_toml(member));
    return members;
  }
  if (const auto* array = node.as_array()) {
    Value::List elements;
    for (const toml::node& element : *array) elements.push_back(from_toml(element));
    return elements;
  }
  if (const auto* string = node.as_string()) return string->get();
  if (const auto* integer = node.as_integer()) return integer->get();
  if (const auto* real = node.as_floating_point()) return real->get();
  if (const auto* boolean = node.as_boolean()) return boolean->get();
  std::ostringstream text;
  if (const auto* date = node.as_date()) text << date->get();
  if (const auto* time = node.as_time()) text << time->get();
  if (const auto* both = node.as_date_time()) text << both->get();
  return text.str();
}

}  // namespace

Result<Value> parse_toml(std::string_view text) {
  if (text.size() > kMaxTomlBytes || may_have_too_deep_key(text)) {
    return Error(Code::PayloadTooLarge, "the TOML text is too large or too deeply nested",
                 "The limits are 4 MiB, and 512 dots in a line.");
  }
  const toml::parse_result parsed = toml::parse(text);
  if (parsed) return from_toml(parsed.table());
  const toml::source_position at = parsed.error().source().begin;
  return Error(Code::InvalidArgument,
               "invalid TOML at line " + std::to_string(at.line) + ", column " + std::to_string(at.column),
               "Correct the file at that place.");
}

}  // namespace ez::config
