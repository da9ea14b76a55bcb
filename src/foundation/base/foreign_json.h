// JSON of strangers: agents that cut a text in the middle of a character, servers that never look at theirs.
// Our own files are read with parse_json(), which takes none of that.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/json.h"

namespace ez {

// The text with U+FFFD in the place of each half of a surrogate pair and of each byte that is not UTF-8;
// every other byte stays as it is. Nothing: there is nothing to mend.
[[nodiscard]] std::optional<std::string> mended_json(std::string_view text);

// As parse_json(), of the mended text where only that can be read.
[[nodiscard]] Result<Value> parse_foreign_json(std::string_view text, const JsonLimits& limits = {});

}  // namespace ez
