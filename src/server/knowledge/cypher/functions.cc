#include "knowledge/cypher/functions.h"

#include <algorithm>
#include <cmath>
#include <cstring>

#include "base/ascii.h"
#include "base/json.h"
#include "base/read_integer.h"
#include "base/utf8.h"
#include "knowledge/cypher/values.h"
#include "knowledge/similarity/vectors.h"

namespace ez::knowledge::cypher {
namespace {

using Given = const Value::List&;
using Made = Result<Value>;
constexpr std::size_t kMaxListItems = kMaxValueBytes / sizeof(Value);

bool fits_letter(char letter, const Value& value) {
  switch (letter) {
    case 's':
      return value.is_string();
    case 'i':
      return value.is_int();
    case 'f':
      return is_number(value);
    case 'l':
      return value.is_list();
    case 'n':
      return identity_of(value) > 0;
    case 'r':
      return identity_of(value) < 0;
    case 'm':
      return value.is_map();
    case 'q':
      return value.is_string() || value.is_list();
    default:
      return !value.is_list() && !value.is_map();
  }
}

// From 0 to 1, like vector.similarity.cosine() of Neo4j.
Made call_similarity(Given in) {
  const std::string_view a = in[0].string_or("vector", "");
  const std::string_view b = in[1].string_or("vector", "");
  const auto model = [](const Value& node) { return properties_of(node).string_or("vector_model", ""); };
  if (a.empty() || a.size() != b.size() || model(in[0]) != model(in[1])) return Value();
  return Value((1 + cosine(a, b)) / 2);
}

Made call_coalesce(Given in) {
  for (const Value& value : in) {
    if (!value.is_null()) return value;
  }
  return Value();
}

Made call_keys(Given in) {
  Value::List keys;
  for (const auto& member : properties_of(in[0]).as_map()) keys.emplace_back(member.first);
  return Value(std::move(keys));
}

Made call_size(Given in) {
  const std::size_t size = in[0].is_list() ? in[0].as_list().size() : count_code_points(in[0].as_string());
  return Value(static_cast<std::int64_t>(size));
}

Made call_range(Given in) {
  const std::int64_t step = in.size() > 2 ? in[2].as_int() : 1;
  if (step == 0) return Error(Code::CypherInvalid, "the step of range() is 0");
  Value::List list;
  for (std::int64_t at = in[0].as_int(); step > 0 ? at <= in[1].as_int() : at >= in[1].as_int();) {
    if (list.size() == kMaxListItems) return out_of_memory();
    list.emplace_back(at);
    if (__builtin_add_overflow(at, step, &at)) break;
  }
  return Value(std::move(list));
}

std::string_view without_first(std::string_view text, std::int64_t characters) {
  for (; characters > 0 && !text.empty(); --characters) (void)take_code_point(text);
  return text;
}

Made call_substring(Given in) {
  const std::int64_t length = in.size() > 2 ? in[2].as_int() : INT64_MAX;
  if (in[1].as_int() < 0 || length < 0) return Error(Code::CypherInvalid, "a place in a text is negative");
  const std::string_view rest = without_first(in[0].as_string(), in[1].as_int());
  return Value(rest.substr(0, rest.size() - without_first(rest, length).size()));
}

Made call_split(Given in) {
  std::string_view rest = in[0].as_string();
  const std::string& mark = in[1].as_string();
  if (mark.empty()) return Error(Code::CypherUnsupported, "split() needs a delimiter that is not empty");
  Value::List parts;
  while (const void* found = ::memmem(rest.data(), rest.size(), mark.data(), mark.size())) {
    if (parts.size() == kMaxListItems) return out_of_memory();
    const auto size = static_cast<std::size_t>(static_cast<const char*>(found) - rest.data());
    parts.emplace_back(rest.substr(0, size));
    rest.remove_prefix(size + mark.size());
  }
  parts.emplace_back(rest);
  return Value(std::move(parts));
}

Made call_to_float(Given in) {
  if (in[0].is_bool()) return wrong_type("toFloat", in[0]);
  if (is_number(in[0])) return Value(as_real(in[0]));
  const auto read = parse_double(in[0].as_string());
  return read ? Value(*read) : Value();
}

Made call_to_integer(Given in) {
  if (in[0].is_int()) return in[0];
  if (in[0].is_bool()) return Value(in[0].as_bool() ? 1 : 0);
  if (in[0].is_string()) {
    const std::string& text = in[0].as_string();
    std::int64_t whole = 0;
    if (read_integer(text, whole)) return Value(whole);
  }
  EZ_ASSIGN(const Value real, call_to_float(in));
  const bool fits = real.is_double() && std::abs(real.as_double()) < 0x1p63;
  return fits ? Value(static_cast<std::int64_t>(real.as_double())) : Value();
}

Made call_round(Given in) {
  if (in.size() == 1) return Value(std::floor(as_real(in[0]) + 0.5));
  const double scale = std::pow(10.0, std::clamp(as_real(in[1]), 0.0, 15.0));
  return Value(std::round(as_real(in[0]) * scale) / scale);
}

constexpr Function kFunctions[] = {
    {"similarity", 2, "nn", call_similarity},
    {"coalesce", 1, "********", call_coalesce},
    {"labels", 1, "n", [](Given in) { return Made(*in[0].find("labels")); }},
    {"type", 1, "r", [](Given in) { return Made(*in[0].find("type")); }},
    {"properties", 1, "m", [](Given in) { return Made(properties_of(in[0])); }},
    {"keys", 1, "m", call_keys},
    {"size", 1, "q", call_size},
    {"head", 1, "l", [](Given in) { return Made(in[0].as_list().empty() ? Value() : in[0].as_list()[0]); }},
    {"last", 1, "l",
     [](Given in) { return Made(in[0].as_list().empty() ? Value() : in[0].as_list().back()); }},
    {"range", 2, "iii", call_range},
    {"substring", 2, "sii", call_substring},
    {"left", 2, "si",
     [](Given in) {
       return call_substring({in[0], 0, in[1]});
     }},
    {"split", 2, "ss", call_split},
    {"trim", 1, "s", [](Given in) { return Made(strip(in[0].as_string())); }},
    {"tolower", 1, "s", [](Given in) { return Made(lower(in[0].as_string())); }},
    {"toupper", 1, "s", [](Given in) { return Made(upper(in[0].as_string())); }},
    {"tostring", 1, "v", [](Given in) { return Made(in[0].is_string() ? in[0] : Value(to_json(in[0]))); }},
    {"tofloat", 1, "v", call_to_float},
    {"tointeger", 1, "v", call_to_integer},
    {"abs", 1, "f", [](Given in) { return apply_operator("*", in[0], as_real(in[0]) < 0 ? -1 : 1); }},
    {"ceil", 1, "f", [](Given in) { return Made(std::ceil(as_real(in[0]))); }},
    {"floor", 1, "f", [](Given in) { return Made(std::floor(as_real(in[0]))); }},
    {"sqrt", 1, "f", [](Given in) { return Made(std::sqrt(as_real(in[0]))); }},
    {"round", 1, "fi", call_round}};

}  // namespace

Result<Value> Function::call(const Value::List& arguments) const {
  for (std::size_t i = 0; i < arguments.size() && takes[i] != '*'; ++i) {
    if (arguments[i].is_null()) return Value();
    if (!fits_letter(takes[i], arguments[i])) return wrong_type(name, arguments[i]);
  }
  return body(arguments);
}

const Function* find_function(std::string_view name) {
  for (const Function& function : kFunctions) {
    if (function.name == name) return &function;
  }
  return nullptr;
}

}  // namespace ez::knowledge::cypher
