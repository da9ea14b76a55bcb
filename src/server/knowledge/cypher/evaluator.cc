#include "knowledge/cypher/evaluator.h"

#include <algorithm>

#include "knowledge/cypher/functions.h"
#include "knowledge/cypher/values.h"

namespace ez::knowledge::cypher {
namespace {

constexpr std::size_t kMaxQueryBytes = 128 << 20;

Result<Value> subscript_of(const Value& whole, const Value& key) {
  if (whole.is_null() || key.is_null()) return Value();
  if (whole.is_map() && key.is_string()) {
    const Value* found = properties_of(whole).find(key.as_string());
    return found == nullptr ? Value() : *found;
  }
  if (!whole.is_list() || !key.is_int()) return wrong_type(key.is_string() ? "." : "[]", whole);
  const std::int64_t size = std::ssize(whole.as_list());
  const std::int64_t at = key.as_int() < 0 ? key.as_int() + size : key.as_int();
  return at < 0 || at >= size ? Value() : whole.as_list()[static_cast<std::size_t>(at)];
}

Result<Value> slice_of(const Value& list, const Value& from, const Value& to) {
  if (list.is_null() || from.is_null() || to.is_null()) return Value();
  if (!list.is_list()) return wrong_type("[..]", list);
  if (!from.is_int() || !to.is_int()) return wrong_type("[..]", from.is_int() ? to : from);
  const std::int64_t size = std::ssize(list.as_list());
  const auto place = [&](std::int64_t at) {
    return list.as_list().begin() + std::clamp<std::int64_t>(at < 0 ? at + size : at, 0, size);
  };
  const auto first = place(from.as_int());
  return Value(Value::List(first, std::max(first, place(to.as_int()))));
}

Result<Value> apply_unary(std::string_view name, const Value& operand) {
  if (name == "is null") return Value(operand.is_null());
  if (operand.is_null()) return operand;
  if (name == "not" && operand.is_bool()) return Value(!operand.as_bool());
  if (name == "-" && is_number(operand)) return apply_operator("*", operand, -1);
  return wrong_type(name, operand);
}

Value quantify(std::string_view name, std::size_t all, std::size_t yes, std::size_t unknown) {
  if (name == "all" && yes + unknown < all) return false;
  if (name != "all" && yes > (name == "single" ? 1U : 0U)) return name == "any";
  if (unknown > 0) return {};
  return name == "single" ? yes == 1 : name != "any";
}

}  // namespace

bool Evaluator::alive() {
  if (status_.ok() && (cancel_.cancelled() || std::chrono::steady_clock::now() > deadline_))
    fail(Error(Code::CypherLimit, "the query was not done in its time"));
  return status_.ok();
}

std::size_t Evaluator::hold(const Value& value) {
  const std::size_t bytes = bytes_of(value);
  held_bytes_ += bytes;
  if (held_bytes_ > kMaxQueryBytes) fail(out_of_memory());
  return bytes;
}

Value Evaluator::fail(const Error& error) {
  if (status_.ok()) status_ = error;
  return {};
}

void Evaluator::append(Value::List& list, std::size_t& bytes, Value item) {
  bytes += bytes_of(item);
  if (bytes > kMaxValueBytes) fail(out_of_memory());
  list.push_back(std::move(item));
}

Value Evaluator::truth_of(const Expr& expr, Row& row) {
  const Value truth = value_of(expr, row);
  return truth.is_bool() || truth.is_null() ? truth : fail(wrong_type("where", truth));
}

bool Evaluator::holds(const std::optional<Expr>& condition, Row& row) {
  return !condition || truth_of(*condition, row) == true;
}

Value Evaluator::value_of(const Expr& expr, Row& row) {
  if (!status_.ok()) return {};
  if (expr.kind == Expr::kConstant) return expr.value;
  if (expr.kind == Expr::kVariable || expr.kind == Expr::kAggregate) return row[expr.slot];
  if (expr.kind == Expr::kProperty) return take(subscript_of(value_of(expr.operands[0], row), expr.name));
  if (expr.kind == Expr::kEach) return each(expr, row);
  if (expr.kind == Expr::kCase) {
    for (std::size_t i = 0; i + 1 < expr.operands.size(); i += 2) {
      if (truth_of(expr.operands[i], row) == true) return value_of(expr.operands[i + 1], row);
    }
    return value_of(expr.operands.back(), row);
  }
  Value::List operands;
  std::size_t bytes = 0;
  for (const Expr& operand : expr.operands) {
    // The left side may guard the right one: n > 0 AND 1 / n < 1.
    const bool guarded = !operands.empty() && operand.kind == Expr::kBinary;
    if (guarded && (expr.name == "and" || expr.name == "or") && operands[0] == (expr.name == "or"))
      return operands[0];
    append(operands, bytes, value_of(operand, row));
  }
  return alive() ? combine(expr, std::move(operands)) : Value();
}

Value Evaluator::combine(const Expr& expr, Value::List operands) {
  switch (expr.kind) {
    case Expr::kHasLabel:
      if (identity_of(operands[0]) != 0) return has_label(operands[0], expr.name);
      return operands[0].is_null() ? Value() : fail(wrong_type(":", operands[0]));
    case Expr::kMap: {
      Value map = Value::Map{};
      for (std::size_t i = 0; i < operands.size(); ++i)
        map.set(expr.value.as_list()[i].as_string(), operands[i]);
      return map;
    }
    case Expr::kIndex:
      return take(subscript_of(operands[0], operands[1]));
    case Expr::kSlice:
      return take(slice_of(operands[0], operands[1], operands[2]));
    case Expr::kUnary:
      return take(apply_unary(expr.name, operands[0]));
    case Expr::kBinary:
      return take(apply_operator(expr.name, operands[0], operands[1]));
    case Expr::kFunction:
      return take(find_function(expr.name)->call(operands));
    default:
      return operands;
  }
}

Value Evaluator::each(const Expr& expr, Row& row) {
  const Value list = value_of(expr.operands[0], row);
  if (!list.is_list()) return list.is_null() ? list : fail(wrong_type("in", list));
  Value::List chosen;
  std::size_t bytes = 0;
  std::size_t unknown = 0;
  for (const Value& item : list.as_list()) {
    if (!alive()) return {};
    row[expr.slot] = item;
    const Value truth = truth_of(expr.operands[1], row);
    if (truth.is_null()) ++unknown;
    if (truth == true) append(chosen, bytes, value_of(expr.operands[2], row));
  }
  row[expr.slot] = {};
  if (expr.name.empty()) return chosen;
  return quantify(expr.name, list.as_list().size(), chosen.size(), unknown);
}

}  // namespace ez::knowledge::cypher
