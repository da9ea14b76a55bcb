#include "base/fields.h"

#include <algorithm>
#include <cmath>

#include "base/field_rules.h"

namespace ez {
namespace {

const Value::List kNoItems;

// The text, when there is one and nothing is wrong with it.
template <typename ProblemOf>
std::string checked(Fields& fields, std::string_view key, const Value* value, const ProblemOf& problem_of) {
  if (value == nullptr) return {};
  const std::string problem = value->is_string() ? problem_of(value->as_string()) : no_string(value->kind());
  if (problem.empty()) return value->as_string();
  fields.fail(key, problem);
  return {};
}

}  // namespace

std::string FieldPath::text() const {
  if (parent == nullptr) return std::string(key);
  std::string out = parent->text();
  if (is_index) return out + "[" + std::to_string(index) + "]";
  if (!out.empty()) out += '.';
  return out + std::string(key);
}

void ReadContext::fail(const FieldPath& path, std::string_view what) {
  if (failed()) return;
  std::string message = path.text();
  if (!message.empty()) message += ": ";
  error.emplace(code, message + std::string(what));
}

Fields::Fields(const Value& object, std::string where, bool strict)
    : where_(std::move(where)),
      own_path_{nullptr, where_},
      context_(own_context_),
      object_(object),
      path_(own_path_),
      strict_(strict) {
  known_.reserve(16);
  if (!object.is_map())
    fail(Error(Code::RequestInvalid, (where_.empty() ? "the body" : where_) + " must be an object"));
}

Fields::Fields(ReadContext& context, const Value& object, const FieldPath& path)
    : context_(context), object_(object), path_(path) {
  if (!object.is_map()) context.fail(path, "must be an object");
}

void Fields::fail(std::string_view key, std::string_view what) { context_.fail(path_.at(key), what); }

void Fields::fail(Error error) {
  if (!context_.failed()) context_.error = std::move(error);
}

const Value* Fields::find(std::string_view key) {
  if (context_.failed()) return nullptr;
  known_.push_back(key);
  const Value* value = object_.find(key);
  return value == nullptr || value->is_null() ? nullptr : value;
}

const Value* Fields::find_kind(std::string_view key, Value::Kind kind, std::string_view otherwise) {
  const Value* value = find(key);
  if (value == nullptr || value->kind() == kind) return value;
  fail(key, otherwise);
  return nullptr;
}

const Value* Fields::find_list(std::string_view key) {
  return find_kind(key, Value::Kind::kList, "must be a list");
}

const Value* Fields::need_list(std::string_view key) {
  const Value* value = find_list(key);
  if (value == nullptr) fail(key, "must be a list");
  return value;
}

const Value* Fields::find_map(std::string_view key) {
  return find_kind(key, Value::Kind::kMap, "must be an object");
}

std::string Fields::string(std::string_view key) {
  return checked(*this, key, find(key), [](const std::string&) { return std::string(); });
}

std::string Fields::need_string(std::string_view key) {
  std::string out = string(key);
  if (out.empty()) fail(key, "is missing or empty");
  return out;
}

std::optional<std::int64_t> Fields::integer(std::string_view key, std::int64_t least, std::int64_t most) {
  constexpr double kExactUpTo = 9e15;
  const Value* value = find(key);
  if (value == nullptr) return std::nullopt;
  std::optional<std::int64_t> whole;
  if (value->is_int()) {
    whole = value->as_int();
  } else if (value->is_double() && std::nearbyint(value->as_double()) == value->as_double() &&
             std::abs(value->as_double()) < kExactUpTo) {
    whole = static_cast<std::int64_t>(value->as_double());
  }
  if (whole.has_value() && *whole >= least && *whole <= most) return whole;
  fail(key, no_such_integer(least, most));
  return std::nullopt;
}

std::optional<double> Fields::real(std::string_view key) {
  const Value* value = find(key);
  if (value == nullptr) return std::nullopt;
  if (value->is_double()) return value->as_double();
  if (value->is_int()) return static_cast<double>(value->as_int());
  fail(key, "must be a number");
  return std::nullopt;
}

std::optional<bool> Fields::boolean(std::string_view key) {
  const Value* value = find_kind(key, Value::Kind::kBool, "must be true or false");
  return value == nullptr ? std::nullopt : std::optional(value->as_bool());
}

Value Fields::rest() const {
  Value left;
  if (!object_.is_map()) return left;
  for (const auto& [key, member] : object_.as_map()) {
    if (std::find(known_.begin(), known_.end(), key) == known_.end()) left.set(key, member);
  }
  return left;
}

std::string Fields::text(std::string_view key, std::size_t max_bytes) {
  return checked(*this, key, find(key),
                 [max_bytes](const std::string& text) { return text_problem(text, max_bytes); });
}

std::string Fields::line(std::string_view key, std::size_t max_bytes) {
  return checked(*this, key, find(key),
                 [max_bytes](const std::string& text) { return line_problem(text, max_bytes); });
}

std::string Fields::need_line(std::string_view key, std::size_t max_bytes) {
  std::string out = line(key, max_bytes);
  if (out.empty()) fail(key, "is missing or empty");
  return out;
}

std::string Fields::sha256(std::string_view key) {
  std::string out = text(key, 64);
  if (out.empty()) return out;
  if (const std::string problem = sha256_problem(out); !problem.empty()) fail(key, problem);
  return out;
}

std::int64_t Fields::number(std::string_view key, std::int64_t fallback, std::int64_t least,
                            std::int64_t most) {
  const Value* value = find(key);
  if (value == nullptr) return fallback;
  if (!value->is_int() || value->as_int() < least || value->as_int() > most) {
    fail(key, no_such_integer(least, most));
    return fallback;
  }
  return value->as_int();
}

std::int64_t Fields::need_number(std::string_view key, std::int64_t least, std::int64_t most) {
  const Value* value = object_.find(key);
  if (value == nullptr || value->is_null()) fail(key, "is missing");
  return number(key, least, least, most);
}

bool Fields::flag(std::string_view key, bool fallback) { return boolean(key).value_or(fallback); }

const Value::List& Fields::list(std::string_view key, std::size_t max_items) {
  const Value* value = find_list(key);
  if (value == nullptr) return kNoItems;
  if (value->as_list().size() > max_items) {
    fail(key, too_many(value->as_list().size(), max_items));
    return kNoItems;
  }
  return value->as_list();
}

Value Fields::map(std::string_view key) {
  const Value* value = find_map(key);
  return value == nullptr ? Value(Value::Map{}) : *value;
}

Value Fields::any(std::string_view key) {
  const Value* value = find(key);
  return value == nullptr ? Value() : *value;
}

std::vector<std::string> Fields::lines(std::string_view key, std::size_t max_items, std::size_t max_bytes) {
  std::vector<std::string> out;
  for (const Value& item : list(key, max_items)) {
    if (!item.is_string() || item.as_string().empty() || !line_problem(item.as_string(), max_bytes).empty()) {
      fail(key, "its elements must be texts of 1 to " + std::to_string(max_bytes) +
                    " bytes without control characters");
      return {};
    }
    out.push_back(item.as_string());
  }
  return out;
}

Status Fields::done() {
  if (context_.failed()) return *context_.error;
  if (!strict_) return {};
  for (const auto& [key, value] : object_.as_map()) {
    if (std::find(known_.begin(), known_.end(), key) == known_.end()) {
      fail(std::string_view(key).substr(0, 64), "there is no such field here");
      return *context_.error;
    }
  }
  return {};
}

}  // namespace ez
