// What all dialects do with members of JSON objects, besides reading them (base/fields.h).
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "base/value.h"

namespace ez::models {

// Adds the members of `extras` (a map or null) that `to` does not have yet.
void add_extras(Value& to, const Value& extras);

// A whole number that is not negative, also when it is written as 12.0; nothing otherwise.
[[nodiscard]] std::optional<std::int64_t> count_of(const Value* value);
// Saturates. Counts are never negative (the parsers see to it), so only the upper end needs care.
[[nodiscard]] std::int64_t add_counts(std::int64_t a, std::int64_t b);

// The elements of that member; none when it is absent or no list.
[[nodiscard]] std::span<const Value> elements_of(const Value& object, std::string_view key);

}  // namespace ez::models
