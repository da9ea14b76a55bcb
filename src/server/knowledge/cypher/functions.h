// The functions of queries, aggregates apart.
#pragma once

#include "base/result.h"
#include "base/value.h"

namespace ez::knowledge::cypher {

struct Function {
  std::string_view name;  // in lower case
  std::size_t least;      // arguments
  // A letter for each argument: string, integer, float or integer, list, node, relation, map or either of
  // these two, q: string or list, v: string, number or boolean. Null for one of them gives null. *: anything.
  std::string_view takes;
  Result<Value> (*body)(const Value::List& arguments);

  [[nodiscard]] Result<Value> call(const Value::List& arguments) const;
};

[[nodiscard]] const Function* find_function(std::string_view name);

}  // namespace ez::knowledge::cypher
