// Members of a document that may lack them. Pure.
#pragma once

#include <string_view>

#include "base/value.h"

namespace ez {

// Null, and an empty list, where the document has no such member.
[[nodiscard]] const Value& member_at(const Value& map, std::string_view key);
[[nodiscard]] const Value::List& list_at(const Value& map, std::string_view key);

// The first `most` strings of that list; other elements are skipped.
[[nodiscard]] std::vector<std::string> texts_at(const Value& map, std::string_view key,
                                                std::size_t most = SIZE_MAX);

}  // namespace ez
