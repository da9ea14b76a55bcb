// The YAML files of other tools, which use more of the language than workflows may. Pure.
#pragma once

#include "base/value.h"

namespace ez::languages {

// The last document, with merge keys applied. Numbers stay texts, so that 3.10 is not 3.1. GitLab's
// `!reference [a, b]` is the list ["!reference", "a", "b"]. Null: it is malformed or too large.
[[nodiscard]] Value parse_foreign_yaml(std::string text);
// Empty for null, lists and maps.
[[nodiscard]] std::string scalar_text(const Value& value);
// Where one item may stand for a list of one.
[[nodiscard]] Value::List one_or_many(const Value& value);
// None unless it is a map.
[[nodiscard]] const Value::Map& entries_at(const Value& map, std::string_view key);

}  // namespace ez::languages
