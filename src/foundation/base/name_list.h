// Lists of names, bounded for messages and for evidence. Pure.
#pragma once

#include <string>
#include <vector>

#include "base/value.h"

namespace ez {

inline constexpr std::size_t kMaxListedNames = 20;  // in a message or in evidence

// "a, b and 3 more".
[[nodiscard]] std::string name_list(const std::vector<std::string>& names);
// The first of them, each cut to a length that evidence has room for.
[[nodiscard]] Value name_values(const std::vector<std::string>& names);

}  // namespace ez
