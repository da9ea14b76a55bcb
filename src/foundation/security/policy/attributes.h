// Attributes: what the condition of a rule sees of a question. Each variable is made when it is first read.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "expression/expression.h"
#include "security/question.h"

namespace ez::security {

class Attributes {
 public:
  Attributes(const Question& question, std::int64_t now_ms, std::function<Value()> roles)
      : question_(question), now_ms_(now_ms), roles_(std::move(roles)) {}

  // Errors: those of an evaluation, also for a result that is no bool.
  [[nodiscard]] Result<bool> holds(const Expression& condition);
  // nullptr when there is no such variable.
  [[nodiscard]] const Value* find(std::string_view name);

 private:
  [[nodiscard]] Value principal() const;
  [[nodiscard]] Value resource() const;
  [[nodiscard]] Value context() const;

  const Question& question_;
  const std::int64_t now_ms_;
  const std::function<Value()> roles_;
  Value principal_, action_, resource_, context_;
};

// The first name in the condition that no question has ("principal.group"); empty when there is none.
[[nodiscard]] std::string unknown_attribute(const Expression& condition);
// Whether it may read what only Question::object tells.
[[nodiscard]] bool reads_object(const Expression& condition);

}  // namespace ez::security
