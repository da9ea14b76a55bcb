// Values as Cypher sees them: nodes and relations, order, and operators with three-valued logic.
#pragma once

#include "base/result.h"
#include "base/value.h"

namespace ez::knowledge::cypher {

inline constexpr std::size_t kMaxValueBytes = 8 << 20;

// They are maps with a key that is not UTF-8, which no query and no parameter can make.
[[nodiscard]] Value node_value(std::int64_t row, std::string_view label, Value properties,
                               std::string_view vector);
[[nodiscard]] Value relation_value(std::int64_t row, std::string_view type, Value properties);
// Above 0 for a node, below 0 for a relation, 0 for all else.
[[nodiscard]] std::int64_t identity_of(const Value& value);
// Of a node or a relation; anything else is itself.
[[nodiscard]] const Value& properties_of(const Value& value);
[[nodiscard]] bool has_label(const Value& entity, std::string_view label);
// As an answer has it: {labels, properties} and {type, properties}.
[[nodiscard]] Value shown_value(const Value& value);

[[nodiscard]] inline bool is_number(const Value& value) { return value.is_int() || value.is_double(); }
[[nodiscard]] double as_real(const Value& number);
// About the memory that it takes; over kMaxValueBytes when it is nested too deep.
[[nodiscard]] std::size_t bytes_of(const Value& value, int depth = 0);
// The total order of ORDER BY and DISTINCT: below, at or above 0.
[[nodiscard]] int order_of(const Value& a, const Value& b);
struct ValueOrder {
  bool operator()(const Value& a, const Value& b) const { return order_of(a, b) < 0; }
};
// True, false or null.
[[nodiscard]] Value equals(const Value& a, const Value& b);
[[nodiscard]] Result<Value> apply_operator(std::string_view name, const Value& a, const Value& b);

[[nodiscard]] Error wrong_type(std::string_view taker, const Value& given);
[[nodiscard]] Error out_of_memory();

}  // namespace ez::knowledge::cypher
