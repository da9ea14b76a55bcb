// What all dialects do with members of JSON objects, besides reading them (base/fields.h).
#pragma once

#include <cstdint>
#include <optional>

#include "base/value.h"

namespace ez::models {

// Adds the members of `extras` (a map or null) that `to` does not have yet.
void add_extras(Value& to, const Value& extras);

// A whole number that is not negative, also when it is written as 12.0; nothing otherwise.
[[nodiscard]] std::optional<std::int64_t> count_of(const Value* value);

}  // namespace ez::models
