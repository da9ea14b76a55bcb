// A count or an amount as the views of the state show it.
#pragma once

#include <cstdint>

#include "base/value.h"

namespace ez::core {

inline Value number(std::uint64_t value) { return Value(static_cast<std::int64_t>(value)); }

}  // namespace ez::core
