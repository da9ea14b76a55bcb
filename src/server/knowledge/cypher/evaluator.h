// Evaluator: the values of expressions, within the time and memory of one query. It keeps the first failure;
// from then on everything is null and alive() is false.
#pragma once

#include <chrono>

#include "base/cancellation.h"
#include "knowledge/cypher/syntax.h"

namespace ez::knowledge::cypher {

using Row = Value::List;  // by slot

class Evaluator {
 public:
  Evaluator(std::int64_t timeout_ms, const Cancellation& cancel)
      : deadline_(std::chrono::steady_clock::now() + std::chrono::milliseconds(timeout_ms)),
        cancel_(cancel) {}

  [[nodiscard]] Value value_of(const Expr& expr, Row& row);
  // An absent condition holds.
  [[nodiscard]] bool holds(const std::optional<Expr>& condition, Row& row);

  [[nodiscard]] bool alive();
  // Counts what the query keeps. Returns the bytes, for release().
  std::size_t hold(const Value& value);
  void release(std::size_t bytes) { held_bytes_ -= bytes; }
  Value fail(const Error& error);
  template <typename T>
  [[nodiscard]] T take(Result<T> result) {
    if (result.ok()) return std::move(result).value();
    fail(result.error());
    return {};
  }
  [[nodiscard]] const Status& status() const { return status_; }

 private:
  Value truth_of(const Expr& expr, Row& row);
  Value combine(const Expr& expr, Value::List operands);
  Value each(const Expr& expr, Row& row);
  void append(Value::List& list, std::size_t& bytes, Value item);

  const std::chrono::steady_clock::time_point deadline_;
  const Cancellation& cancel_;
  std::size_t held_bytes_ = 0;
  Status status_;
};

}  // namespace ez::knowledge::cypher
