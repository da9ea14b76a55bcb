// What an editor or a web page puts into a file and nobody sees: no-break spaces for blanks, dashes for `-`,
// typographic quotes; and what stands above a copied file: a title, a fence. Pure.
#pragma once

#include <optional>
#include <string_view>

#include "config/source_tree.h"

namespace ez::orchestration {

// The first one that stands where YAML reads structure, not text. To be asked when a file has mistakes: a
// text may hold all of these.
[[nodiscard]] std::optional<config::SourceError> find_lookalike(std::string_view source);

}  // namespace ez::orchestration
