#include "knowledge/cypher/values.h"

#include <cmath>
#include <cstring>
#include <optional>

#include "base/json.h"

namespace ez::knowledge::cypher {
namespace {

constexpr char kIdentityKey[] = "\xff";
constexpr int kMaxValueDepth = 48;

int sort_class(const Value& value) {
  if (const std::int64_t identity = identity_of(value); identity != 0) return identity > 0 ? 1 : 2;
  if (value.is_map()) return 0;
  if (value.is_list()) return 3;
  if (value.is_string()) return 4;
  if (value.is_bool()) return 5;
  if (is_number(value)) return std::isnan(as_real(value)) ? 7 : 6;
  return 8;
}

int sign_of(std::partial_ordering order) { return static_cast<int>(order > 0) - static_cast<int>(order < 0); }

// Nothing: the answer is null.
std::optional<std::partial_ordering> compare_values(const Value& a, const Value& b) {
  if (a.is_int() && b.is_int()) return a.as_int() <=> b.as_int();
  if (a.is_int() && b.is_double()) return compare_numbers(a.as_int(), b.as_double());
  if (a.is_double() && b.is_int()) return 0 <=> compare_numbers(b.as_int(), a.as_double());
  if (a.kind() != b.kind()) return std::nullopt;
  if (a.is_double()) return a.as_double() <=> b.as_double();
  if (a.is_string()) return a.as_string() <=> b.as_string();
  if (a.is_bool()) return a.as_bool() <=> b.as_bool();
  if (!a.is_list()) return std::nullopt;
  for (std::size_t i = 0; i < a.as_list().size() && i < b.as_list().size(); ++i) {
    if (const auto order = compare_values(a.as_list()[i], b.as_list()[i]); !order || *order != 0)
      return order;
  }
  return a.as_list().size() <=> b.as_list().size();
}

// AND is decided by false, OR by true.
Value junction(bool decisive, const Value& a, const Value& b) {
  if (a == decisive || b == decisive) return decisive;
  return a.is_null() || b.is_null() ? Value() : Value(!decisive);
}

Result<Value> apply_logic(std::string_view name, const Value& a, const Value& b) {
  for (const Value* side : {&a, &b}) {
    if (!side->is_bool() && !side->is_null()) return wrong_type(name, *side);
  }
  if (name != "xor") return junction(name == "or", a, b);
  return a.is_null() || b.is_null() ? Value() : Value(a != b);
}

Value apply_comparison(std::string_view name, const Value& a, const Value& b) {
  if (name == "=" || name == "<>") {
    const Value same = equals(a, b);
    return same.is_null() ? same : Value(same.as_bool() == (name == "="));
  }
  const auto order = compare_values(a, b);
  if (!order) return {};
  return (name[0] == '<' ? *order < 0 : *order > 0) || (name.size() == 2 && *order == 0);
}

Result<Value> apply_in(const Value& item, const Value& list) {
  if (list.is_null()) return list;
  if (!list.is_list()) return wrong_type("in", list);
  Value found = false;
  for (const Value& each : list.as_list()) found = junction(true, found, equals(item, each));
  return found;
}

Value apply_text_test(std::string_view name, const Value& a, const Value& b) {
  if (!a.is_string() || !b.is_string()) return {};
  const std::string& text = a.as_string();
  const std::string& part = b.as_string();
  if (name == "contains") return ::memmem(text.data(), text.size(), part.data(), part.size()) != nullptr;
  return name == "starts with" ? text.starts_with(part) : text.ends_with(part);
}

Result<Value> concatenate(const Value& a, const Value& b) {
  Value::List list;
  std::string text;
  const bool lists = a.is_list() || b.is_list();
  for (const Value* side : {&a, &b}) {
    if (side->is_list()) {
      list.insert(list.end(), side->as_list().begin(), side->as_list().end());
    } else if (lists) {
      list.push_back(*side);
    } else if (side->is_string() || is_number(*side)) {
      text += side->is_string() ? side->as_string() : to_json(*side);
    } else {
      return wrong_type("+", *side);
    }
  }
  return lists ? Value(std::move(list)) : Value(std::move(text));
}

Result<Value> whole_arithmetic(char sign, std::int64_t a, std::int64_t b) {
  std::int64_t out = 0;
  bool overflow = false;
  if (sign == '+') {
    overflow = __builtin_add_overflow(a, b, &out);
  } else if (sign == '-') {
    overflow = __builtin_sub_overflow(a, b, &out);
  } else if (sign == '*' || (sign == '/' && b == -1)) {
    overflow = __builtin_mul_overflow(a, b, &out);
  } else if (b == 0) {
    return Error(Code::CypherInvalid, "division by zero");
  } else if (b != -1) {
    out = sign == '/' ? a / b : a % b;
  }
  if (overflow) return Error(Code::CypherInvalid, "a whole number overflows");
  return Value(out);
}

double real_arithmetic(char sign, double a, double b) {
  if (sign == '+' || sign == '-') return sign == '+' ? a + b : a - b;
  if (sign == '*' || sign == '/') return sign == '*' ? a * b : a / b;
  return sign == '%' ? std::fmod(a, b) : std::pow(a, b);
}

}  // namespace

Value node_value(std::int64_t row, std::string_view label, Value properties, std::string_view vector) {
  return Value::Map{{"labels", Value::List(label.empty() ? 0 : 1, label)},
                    {"properties", std::move(properties)},
                    {"vector", vector},
                    {kIdentityKey, row}};
}

Value relation_value(std::int64_t row, std::string_view type, Value properties) {
  return Value::Map{{"properties", std::move(properties)}, {"type", type}, {kIdentityKey, -row}};
}

std::int64_t identity_of(const Value& value) { return value.int_or(kIdentityKey, 0); }

const Value& properties_of(const Value& value) {
  return identity_of(value) == 0 ? value : *value.find("properties");
}

bool has_label(const Value& entity, std::string_view label) {
  if (identity_of(entity) < 0) return entity.string_or("type", "") == label;
  const Value::List& labels = entity.find("labels")->as_list();
  return !labels.empty() && labels[0].as_string() == label;
}

Value shown_value(const Value& value) {
  if (value.is_list()) {
    Value::List list;
    for (const Value& item : value.as_list()) list.push_back(shown_value(item));
    return list;
  }
  if (!value.is_map()) return value;
  const bool entity = identity_of(value) != 0;
  Value::Map map;
  for (const auto& [key, item] : value.as_map()) {
    if (!entity || (key != kIdentityKey && key != "vector")) map.emplace_back(key, shown_value(item));
  }
  return map;
}

double as_real(const Value& number) {
  return number.is_int() ? static_cast<double>(number.as_int()) : number.as_double();
}

std::size_t bytes_of(const Value& value, int depth) {
  if (depth > kMaxValueDepth) return kMaxValueBytes + 1;
  std::size_t bytes = sizeof(Value);
  if (value.is_string()) bytes += sizeof(std::string) + value.as_string().size();
  if (value.is_list()) {
    for (const Value& item : value.as_list()) bytes += bytes_of(item, depth + 1);
  } else if (value.is_map()) {
    for (const auto& [key, item] : value.as_map())
      bytes += sizeof(std::string) + key.size() + bytes_of(item, depth + 1);
  }
  return bytes;
}

int order_of(const Value& a, const Value& b) {
  if (const int apart = sort_class(a) - sort_class(b); apart != 0) return apart;
  if (identity_of(a) != 0) return sign_of(identity_of(a) <=> identity_of(b));
  if (a.is_list()) {
    for (std::size_t i = 0; i < a.as_list().size() && i < b.as_list().size(); ++i) {
      if (const int order = order_of(a.as_list()[i], b.as_list()[i]); order != 0) return order;
    }
    return sign_of(a.as_list().size() <=> b.as_list().size());
  }
  if (!a.is_map()) return sign_of(compare_values(a, b).value_or(std::partial_ordering::equivalent));
  for (std::size_t i = 0; i < a.as_map().size() && i < b.as_map().size(); ++i) {
    if (const int order = a.as_map()[i].first.compare(b.as_map()[i].first); order != 0) return order;
    if (const int order = order_of(a.as_map()[i].second, b.as_map()[i].second); order != 0) return order;
  }
  return sign_of(a.as_map().size() <=> b.as_map().size());
}

Value equals(const Value& a, const Value& b) {
  if (a.is_null() || b.is_null()) return {};
  if (identity_of(a) != 0 || identity_of(b) != 0) return identity_of(a) == identity_of(b);
  Value same = true;
  if (a.is_list() && b.is_list() && a.as_list().size() == b.as_list().size()) {
    for (std::size_t i = 0; i < a.as_list().size(); ++i)
      same = junction(false, same, equals(a.as_list()[i], b.as_list()[i]));
    return same;
  }
  if (!a.is_map() || !b.is_map() || a.as_map().size() != b.as_map().size()) return a == b;
  for (const auto& [key, item] : a.as_map()) {
    const Value* other = b.find(key);
    same = junction(false, same, other == nullptr ? Value(false) : equals(item, *other));
  }
  return same;
}

Result<Value> apply_operator(std::string_view name, const Value& a, const Value& b) {
  if (name == "and" || name == "or" || name == "xor") return apply_logic(name, a, b);
  if (name.find_first_of("<=>") == 0) return apply_comparison(name, a, b);
  if (name == "in") return apply_in(a, b);
  if (name.size() > 1) return apply_text_test(name, a, b);
  if (a.is_null() || b.is_null()) return Value();
  if (a.is_int() && b.is_int() && name != "^") return whole_arithmetic(name[0], a.as_int(), b.as_int());
  if (is_number(a) && is_number(b)) return Value(real_arithmetic(name[0], as_real(a), as_real(b)));
  if (name == "+") return concatenate(a, b);
  return wrong_type(name, is_number(a) ? b : a);
}

Error wrong_type(std::string_view taker, const Value& given) {
  std::string kind(kind_name(given.kind()));
  if (identity_of(given) != 0) kind = identity_of(given) > 0 ? "node" : "relation";
  return Error(Code::CypherInvalid, "`" + std::string(taker) + "` does not take a value of the type " + kind);
}

Error out_of_memory() { return Error(Code::CypherLimit, "the query needs too much memory"); }

}  // namespace ez::knowledge::cypher
